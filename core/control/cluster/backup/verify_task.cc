#include "core/control/cluster/backup/verify_task.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {

VerifyTask::VerifyTask(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                       const BackupJobs& jobs, BackupMonitor& monitor, OperationContext& context)
    : clock_(clock),
      jobs_(jobs),
      monitor_(monitor),
      context_(context),
      url_(config.backup.url),
      scratch_dir_((config.encryption.enabled() ? config.TmpDir() : config.data_dir) +
                   "/backup-verify"),
      cleaner_(loop) {}

void VerifyTask::Run() {
  const BackupJobRequest request{.job = "verify", .scratch_dir = scratch_dir_};
  job_ = jobs_.Start(request, "verify", context_, [this](const StatusOr<JsonObject>& result) {
    if (!absl::IsCancelled(result.status())) Record(result);
    CleanUpAndFinish(result);
  });
}

void VerifyTask::Cancel() {
  if (finishing_) return;
  if (job_ == nullptr) return CleanUpAndFinish(OperationCancelled());
  job_->Cancel();
}

void VerifyTask::Record(const StatusOr<JsonObject>& outcome) {
  const auto result = ParseReply<messages::VerifyResult>(outcome, "the result of sixfold-backup");
  BackupVerification verification{.url = url_, .finished_us = clock_.WallMicros()};
  if (result.ok()) {
    verification.lsn = result->lsn;
    verification.bytes = result->bytes;
  } else {
    verification.error = MessageOf(result.status());
    if (verification.error.empty()) verification.error = result.status().ToString();
  }
  monitor_.RecordVerification(verification);
}

void VerifyTask::CleanUpAndFinish(const StatusOr<JsonObject>& result) {
  finishing_ = true;
  RemoveScratchDirectory(cleaner_, scratch_dir_,
                         [this, result](const Status&) { context_.Finish(result); });
}

}  // namespace sixfold::control
