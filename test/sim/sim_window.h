// Maintains and checks the backtrack window of a simulated cluster.
//
// The checks are:
// 1. A past view at any LSN of the window passes the oracle, and has no row from after that LSN.
// 2. The changed keys since that LSN include every key whose row differs from the current one.
// 3. Unless a disk was corrupted, no LSN of the window is refused, and every copy ends up with the
//    whole window, even if it was rebuilt.
#pragma once

#include <memory>
#include <string>

#include "storage/client/volume_history.h"
#include "test/sim/oracle.h"
#include "test/sim/sim_world.h"

namespace sixfold::sim {

class SimCluster;

/// The part of one instance that uses the window. It must not outlive the reader.
class SimWindow {
 public:
  SimWindow(SimCluster& cluster, SimProcess& process, storage::VolumeReader& reader)
      : cluster_(cluster), process_(process), history_(*reader.history()) {}

  /// Starts, advances or occasionally ends the window. `now` is an applied LSN that includes all
  /// commits of earlier writers.
  void MoveFloor(storage::VolumeWriter& writer, Lsn now);
  /// Checks the view at a random LSN of the window, and the keys that have changed since.
  void CheckRandomLsn(Lsn now);

 private:
  void CommitFloor(storage::VolumeWriter& writer, storage::MutationKind kind,
                   const std::string& value, std::vector<std::string> dropped);
  StatusOr<ViewRows> Read(Lsn lsn);
  Status Check(Lsn lsn, Lsn now);
  Status CheckChangedKeys(Lsn since, const Rows& then, Lsn now);

  SimCluster& cluster_;
  SimProcess& process_;
  storage::VolumeHistory& history_;
  /// The LSN of the last commit of the floor, or kMaxLsn while its outcome is not known.
  const std::shared_ptr<Lsn> committed_ = std::make_shared<Lsn>();
};

/// Checks the window in the base store of a copy whose daemon has stopped.
void CheckWindowOfCopy(SimCluster& cluster, const std::string& base_directory);

}  // namespace sixfold::sim
