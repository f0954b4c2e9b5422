// VerifyTask is the task of a "verify-backup" operation. It runs the `verify` job, which restores
// the backup into <data_dir>/backup-verify and compares it with the volume.
//
// 1. Success and failure are recorded before the operation ends. A cancellation is not recorded.
// 2. The scratch directory is removed before the operation ends, however the job has ended.
#pragma once

#include <memory>
#include <string>

#include "core/base/runtime/blocking_calls.h"
#include "core/control/cluster/backup/backup_monitor.h"
#include "core/control/store/operations/backup_jobs.h"

namespace sixfold::control {

class VerifyTask final : public OperationTask {
 public:
  /// The arguments must outlive the task.
  VerifyTask(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
             const BackupJobs& jobs, BackupMonitor& monitor, OperationContext& context);

  void Run() override;
  void Cancel() override;

 private:
  void Record(const StatusOr<JsonObject>& outcome);
  void CleanUpAndFinish(const StatusOr<JsonObject>& result);

  const Clock& clock_;
  const BackupJobs& jobs_;
  BackupMonitor& monitor_;
  OperationContext& context_;
  const std::string url_;
  const std::string scratch_dir_;
  std::unique_ptr<Job> job_;
  bool finishing_ = false;
  BlockingCalls cleaner_;  // Removing large files would block the event loop.
};

}  // namespace sixfold::control
