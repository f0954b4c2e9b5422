// What this machine's disk takes without the volume. Durable commits have two limits: nothing but
// the writes, and nothing but the writes and the ways to three daemons. In both the rows of all
// clients go to each of six files in one write, and at four of six the next ones do.
#pragma once

#include <memory>
#include <vector>

#include "core/base/net/network.h"
#include "core/base/runtime/event_loop.h"
#include "test/bench/pace.h"

namespace sixfold::storage {

class BareFiles;

/// How long so many bytes take to a new file, 1 MiB at a time, until they are durable. Not zeros:
/// virtual disks take those half again as fast.
double SequentialWriteMs(uint64_t bytes);

/// One thread writes all six.
class RawWrites {
 public:
  explicit RawWrites(const Load& load);
  ~RawWrites();
  void Run(double seconds, Pace* pace);

 private:
  const Load load_;
  EventLoop loop_;
  std::unique_ptr<BareFiles> files_;
};

/// Three threads behind sockets write two each and answer. They check, copy and apply nothing: no
/// volume whose copies belong to daemons is faster.
class RelayedWrites {
 public:
  explicit RelayedWrites(const Load& load);
  ~RelayedWrites();
  void Run(double seconds, Pace* pace);

 private:
  class Relay;

  const Load load_;
  EventLoop loop_;
  std::vector<std::unique_ptr<Relay>> relays_;
  std::vector<std::unique_ptr<Connection>> connections_;
  std::vector<uint64_t> written_;  // rounds, by file
};

}  // namespace sixfold::storage
