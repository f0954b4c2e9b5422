// An operator who keeps restoring random times, and creating, restoring and deleting snapshots. The
// jobs use the faulty object store and race with retention, as those of sixfold-backup do.
//
// A job may fail because the store is unavailable, or because its time has expired before its hold
// was stored, or because an object was damaged on purpose. Any other failure fails the history.
#pragma once

#include <string>
#include <vector>

#include "test/sim/backup/backup_oracle.h"
#include "test/sim/backup/blocking_worker.h"

namespace sixfold::sim {

class BackupOperator {
 public:
  /// Starts the first job. The references must outlive the operator.
  BackupOperator(SimCluster& cluster, SimObjectStore& store, BackupOracle& oracle);
  ~BackupOperator() { process_.MarkCrashed(); }

 private:
  void ScheduleJob();
  Status RunRandomJob();
  /// Returns a random restorable head. Fails with Unavailable if there is none.
  StatusOr<storage::backup::Head> ChooseHead();
  Status RestoreRandomTime();
  Status CreateSnapshot();
  Status RestoreSnapshot();
  Status DeleteSnapshot();

  SimCluster& cluster_;
  SimObjectStore& store_;
  BackupOracle& oracle_;
  SimHost host_{.name = "operator"};
  SimProcess process_;
  std::vector<std::string> snapshots_;  // Those whose creation succeeded, oldest first.
  uint64_t jobs_ = 0;
  TaskLoop::Timer next_job_;
  BlockingWorker worker_;  // Its job uses the members above.
};

}  // namespace sixfold::sim
