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
#include "core/cluster/messages/json_struct.h"
#include "core/control/store/operations/backup_jobs.h"

namespace sixfold::control {

inline constexpr char kExportSnapshotKind[] = "export-snapshot";

struct ExportSnapshotRequest {
  std::string name;
  std::string url;     // The location of the snapshot. Empty means the cluster's backup location.
  std::string to_url;  // The destination, "s3://bucket/prefix".
  std::vector<std::string> only = {};  // Each is "database" or "database.table". Empty means all.
  std::string compression = "none";    // "none", "gzip" or "zstd".
  std::string null_text = {};
  int64_t file_mib = 64;     // A new file starts once the current one has this size.
  TextMap annotations = {};  // They are only stored, for other APIs.
};
JSON_STRUCT(ExportSnapshotRequest) {
  JSON_OPTIONAL(name, url, only, compression, file_mib, annotations);
  json.Optional("to", value.to_url);
  json.Optional("null", value.null_text);
}

/// Returns the parameters of the operation as a JSON object, or InvalidArgument.
StatusOr<std::string> EncodeExportRequest(const ExportSnapshotRequest& request);

class ExportTask final : public OperationTask {
 public:
  /// The arguments must outlive the task.
  ExportTask(EventLoop& loop, const ClusterConfig& config, const BackupJobs& jobs,
             OperationContext& context);

  void Run() override;
  void Cancel() override;

 private:
  using Step = void (ExportTask::*)(const StatusOr<std::string>& result);

  /// Runs a job, and then `next`. `snapshot` is the result of `unpack_snapshot`, if there is one.
  void StartJob(JobProgram program, std::string_view job, Step next,
                const std::string& snapshot = "{}");
  void OnClaimed(const StatusOr<std::string>& result);
  void OnUnpacked(const StatusOr<std::string>& snapshot);
  void OnWritten(const StatusOr<std::string>& result);
  void Discard(const Status& reason);
  void OnDiscarded(const StatusOr<std::string>& result);
  void CleanUpAndFinish(const StatusOr<std::string>& result);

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
