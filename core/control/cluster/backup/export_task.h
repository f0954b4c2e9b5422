// ExportTask is the task of an "export-snapshot" operation, which writes the tables of a snapshot
// to S3. It runs these jobs (docs/internals/formats/backup-jobs.md):
//
//   claim_export      sixfold-compute   Checks the destination and reserves it.
//   unpack_snapshot   sixfold-backup    Restores one copy into <data_dir>/tmp/export-<ID>.
//   write_export      sixfold-compute   Writes the tables of that copy, and then the manifest.
//   discard_export    sixfold-compute   Deletes the files after a failure or a cancellation.
//
// 1. No instance or storage daemon of the cluster takes part.
// 2. A resumed operation starts again, unless the manifest has been written. Once it has, the
//    operation succeeds, even if it is being cancelled.
// 3. The scratch directory is removed before the operation ends, however the jobs have ended.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/runtime/blocking_calls.h"
#include "core/cluster/messages/backup_jobs.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/store/operations/backup_jobs.h"

namespace sixfold::control {

inline constexpr char kExportSnapshotKind[] = "export-snapshot";

using messages::ExportSnapshotRequest;

/// Returns InvalidArgument unless the request is valid.
Status CheckExportRequest(const ExportSnapshotRequest& request);

class ExportTask final : public OperationTask {
 public:
  /// The arguments must outlive the task.
  ExportTask(EventLoop& loop, const ClusterConfig& config, const BackupJobs& jobs,
             OperationContext& context);

  void Run() override;
  void Cancel() override;

 private:
  using Step = void (ExportTask::*)(const StatusOr<JsonObject>& result);

  /// Runs a job of sixfold-compute, and then `next`.
  void StartJob(const std::string& job, Step next, const JsonObject& snapshot = {});
  void OnClaimed(const StatusOr<JsonObject>& result);
  void OnUnpacked(const StatusOr<JsonObject>& snapshot);
  void OnWritten(const StatusOr<JsonObject>& result);
  void Discard(const Status& reason);
  void OnDiscarded(const StatusOr<JsonObject>& result);
  void CleanUpAndFinish(const StatusOr<JsonObject>& result);

  const BackupJobs& jobs_;
  OperationContext& context_;
  const std::string scratch_dir_;
  std::unique_ptr<Job> job_;
  bool cancelled_ = false;
  bool finishing_ = false;  // True once the export is being discarded or cleaned up.
  Status failure_;          // The reason why the export is being discarded.
  BlockingCalls cleaner_;   // Removing large files would block the event loop.
};

}  // namespace sixfold::control
