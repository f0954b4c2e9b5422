#include "core/control/cluster/backup/export_task.h"

#include <absl/strings/ascii.h>

#include <algorithm>

namespace sixfold::control {
namespace {

constexpr size_t kMaxExportRequestBytes = 64 << 10;  // It becomes one argument of a program.
constexpr size_t kMaxNullTextBytes = 16;
constexpr int64_t kMaxExportFileMib = 1024;

bool IsExportUrl(const std::string& url) {
  return url.starts_with("s3://") && url.find('@') == url.npos &&
         std::ranges::none_of(url, absl::ascii_iscntrl);
}

/// Returns true if the text needs no quotes and cannot be mistaken for a number.
bool IsNullText(const std::string& text) {
  const auto allowed = [](char c) { return absl::ascii_isalpha(c) || c == '\\'; };
  return text.size() <= kMaxNullTextBytes && std::ranges::all_of(text, allowed);
}

/// Returns true if the result of a job describes a complete export.
bool IsCompleteExport(const StatusOr<JsonObject>& result) {
  return result.ok() && result->json().contains("manifest");
}

}  // namespace

Status CheckExportRequest(const ExportSnapshotRequest& request) {
  // The URL is not repeated, because it might contain credentials.
  if (!IsExportUrl(request.to_url))
    return InvalidArgument("the destination of an export must be s3://bucket/prefix");
  const std::string& compression = request.compression;
  if (compression != "none" && compression != "gzip" && compression != "zstd")
    return InvalidArgument("the compression must be none, gzip or zstd");
  if (!IsNullText(request.null_text))
    return InvalidArgument("the text for NULL must consist of at most {} letters and backslashes",
                           kMaxNullTextBytes);
  if (request.file_mib < 1 || request.file_mib > kMaxExportFileMib)
    return InvalidArgument("the size of a file must be between 1 and {} MiB", kMaxExportFileMib);
  if (EncodeStruct(request).size() <= kMaxExportRequestBytes) return OkStatus();
  return InvalidArgument("the request is larger than {} KiB; name databases instead of tables",
                         kMaxExportRequestBytes >> 10);
}

ExportTask::ExportTask(EventLoop& loop, const ClusterConfig& config, const BackupJobs& jobs,
                       OperationContext& context)
    : jobs_(jobs),
      context_(context),
      scratch_dir_(fmt::format("{}/export-{}", config.TmpDir(), context.record().id)),
      cleaner_(loop) {}

void ExportTask::Run() {
  context_.ReportProgress({"checking the destination"});
  StartJob("claim_export", &ExportTask::OnClaimed);
}

void ExportTask::Cancel() {
  cancelled_ = true;
  if (finishing_) return;
  if (job_ == nullptr) return Discard(OperationCancelled());
  job_->Cancel();
}

void ExportTask::StartJob(const std::string& job, Step next, const JsonObject& snapshot) {
  const OperationRecord& record = context_.record();
  const messages::ExportJobRequest request{record.ParametersAs<ExportSnapshotRequest>(), job,
                                           record.id, scratch_dir_, snapshot};
  job_ = jobs_.Start(request, record.id, context_, std::bind_front(next, this));
}

void ExportTask::OnClaimed(const StatusOr<JsonObject>& result) {
  if (IsCompleteExport(result)) return CleanUpAndFinish(result);
  if (cancelled_) return Discard(OperationCancelled());
  // A destination that was refused from the start has nothing to delete.
  if (!result.ok() && context_.record().checkpoint.empty()) return CleanUpAndFinish(result);
  const Status claimed = result.ok() ? context_.SaveCheckpoint("claimed") : result.status();
  if (!claimed.ok()) return Discard(claimed);
  const auto snapshot = context_.record().ParametersAs<ExportSnapshotRequest>();
  const BackupJobRequest request{.job = "unpack_snapshot",
                                 .url = snapshot.url,
                                 .scratch_dir = scratch_dir_,
                                 .name = snapshot.name};
  job_ = jobs_.Start(request, context_.record().id, context_,
                     std::bind_front(&ExportTask::OnUnpacked, this));
}

void ExportTask::OnUnpacked(const StatusOr<JsonObject>& snapshot) {
  if (cancelled_) return Discard(OperationCancelled());
  if (!snapshot.ok()) return Discard(snapshot.status());
  StartJob("write_export", &ExportTask::OnWritten, *snapshot);
}

void ExportTask::OnWritten(const StatusOr<JsonObject>& result) {
  result.ok() ? CleanUpAndFinish(result) : Discard(result.status());
}

void ExportTask::Discard(const Status& reason) {
  finishing_ = true;
  failure_ = reason;
  context_.ReportProgress({"deleting the exported files"});
  StartJob("discard_export", &ExportTask::OnDiscarded);
}

void ExportTask::OnDiscarded(const StatusOr<JsonObject>& result) {
  if (IsCompleteExport(result)) return CleanUpAndFinish(result);
  if (result.ok()) return CleanUpAndFinish(failure_);
  CleanUpAndFinish(MakeStatus(failure_.code(),
                              "{}. Files may remain in the destination and must then be deleted "
                              "manually: {}",
                              MessageOf(failure_), MessageOf(result.status())));
}

void ExportTask::CleanUpAndFinish(const StatusOr<JsonObject>& result) {
  finishing_ = true;
  RemoveScratchDirectory(cleaner_, scratch_dir_,
                         [this, result](const Status&) { context_.Finish(result); });
}

}  // namespace sixfold::control
