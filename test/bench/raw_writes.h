// Measures the disk of this machine without the volume, to give two upper bounds for the rate of
// durable commits. RawWrites performs only the disk writes. RelayedWrites adds the round trips to
// three storage daemons.
//
// Both work in rounds. A round writes one row of every client to each of six files, with a single
// write per file. The next round starts when four of the six writes have completed.
#pragma once

#include <memory>
#include <vector>

#include "core/base/net/network.h"
#include "core/base/runtime/event_loop.h"
#include "test/bench/measurement.h"

namespace sixfold::storage {

class BareFiles;

/// Returns the milliseconds needed to write `bytes` to a new file, 1 MiB at a time, and make them
/// durable. The data is random, because virtual disks write zeros about 50% faster.
double SequentialWriteMs(uint64_t bytes);

/// Writes all six files from one thread.
class RawWrites {
 public:
  explicit RawWrites(const Load& load);
  ~RawWrites();
  /// Runs rounds for `seconds` and adds the results to `measurement`.
  void Run(double seconds, Measurement* measurement);

 private:
  const Load load_;
  EventLoop loop_;
  std::unique_ptr<BareFiles> files_;
};

/// Writes the files through three relay threads, each of which listens on a socket, writes two
/// files and replies. The relays do not verify, copy or apply anything, so no volume whose copies
/// are owned by daemons can be faster.
class RelayedWrites {
 public:
  explicit RelayedWrites(const Load& load);
  ~RelayedWrites();
  /// Runs rounds for `seconds` and adds the results to `measurement`.
  void Run(double seconds, Measurement* measurement);

 private:
  class Relay;

  const Load load_;
  EventLoop loop_;
  std::vector<std::unique_ptr<Relay>> relays_;
  std::vector<std::unique_ptr<Connection>> connections_;
  std::vector<uint64_t> written_;  // The number of completed rounds, by file.
};

}  // namespace sixfold::storage
