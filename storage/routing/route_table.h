// A RouteTable lists the readers through which one process reaches the storage nodes, and says
// which of them to ask first for each key. It is only a hint: a node refuses the keys that it does
// not hold at the LSN of a read (storage/copy/group/held_ranges.h). A table never changes.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "storage/routing/range_router.h"

namespace sixfold::storage {

struct Placement;

/// The reader of one storage node on this host, or the client of all read servers.
struct ReadSource {
  /// Waits briefly for the source to apply `lsn`, and returns Unavailable if it does not.
  Status AwaitApplied(Lsn lsn, const Clock& clock);

  std::string name;
  std::unique_ptr<VolumeReader> reader;
  bool remote = false;
  /// Until then, reads do not wait for this source, because it has recently been too slow.
  std::atomic<uint64_t> lagging_until_ns = 0;
};
using ReadSources = std::vector<std::shared_ptr<ReadSource>>;

struct RouteTable {
  struct Route {
    KeyRange keys;
    /// The source of the keys' owner. If it is null, the first nodes of this host are asked.
    ReadSource* source = nullptr;
  };

  /// Routes to the owners in the AZ with the index `az`. An owner that is not among `sources` is
  /// reached through the remote source, if there is one.
  static RouteTable Of(const Placement& placement, Lsn lsn, uint32_t az, ReadSources sources);

  const Route& RouteOf(const KeyPosition& position) const;

  Lsn lsn;                    // The LSN at which the placement was committed.
  bool spread = false;        // True if any AZ has an additional node.
  std::vector<Route> routes;  // They cover all keys, in ascending order.
  ReadSources sources;        // In the order in which they are tried if the owner fails.
  /// Each entry has sources that together hold all keys: the owners of one AZ, or the remote
  /// source.
  std::vector<ReadSources> whole_copies;
};

}  // namespace sixfold::storage
