// Implements the job with which a cluster that was moved continues its backup.
#include <chrono>
#include <nlohmann/json.hpp>
#include <thread>

#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/jobs/jobs.h"
#include "storage/backup/jobs/live_volume.h"

namespace sixfold::storage::backup {

namespace {

constexpr uint64_t kOwnerSilenceMs = 5'000;  // In addition to the upload interval.
constexpr std::chrono::milliseconds kOwnerPollInterval{500};

/// Returns true if a process stores one of the cluster's heads in the next few seconds.
StatusOr<bool> IsBackupAdvancing(const JobContext& job) {
  const std::string path = job.cluster.storage_id() + "/";
  ASSIGN_OR_RETURN(const auto before, LoadHeads(job.store, path));
  const uint64_t end_ms =
      job.clock.MonotonicMillis() + kOwnerSilenceMs + job.cluster.settings.backup_interval_ms;
  while (job.clock.MonotonicMillis() < end_ms) {
    RETURN_IF_ERROR(job.progress("checking that the previous owner has stopped", 0, 0));
    std::this_thread::sleep_for(kOwnerPollInterval);
    ASSIGN_OR_RETURN(const auto heads, LoadHeads(job.store, path));
    if (heads != before) return true;
  }
  return false;
}

/// Returns true if another host of this cluster is writing the backup.
bool IsWrittenByOwnHost(const JobContext& job) {
  if (!job.cluster.is_multi_host()) return false;
  const auto volume = LiveVolume::Connect(job.cluster);
  return volume.ok() && (*volume)->WaitForSurveyedCommits(job.store, job.progress).ok();
}

}  // namespace

StatusOr<Json> ClaimJob(const JobContext& job) {
  Json result{{"url", job.store.url()}};
  const Status owned = job.ownership.CheckOwner();
  if (owned.ok()) return result;
  if (!job.ownership.refused()) return owned;
  ASSIGN_OR_RETURN(const bool advancing, IsBackupAdvancing(job));
  if (advancing && !IsWrittenByOwnHost(job)) {
    return FailedPrecondition(
        "another cluster is still writing the backup in {}. Stop that cluster first, or give this "
        "one another backup.url",
        job.store.url());
  }
  RETURN_IF_ERROR(job.ownership.Claim());
  return result;
}

}  // namespace sixfold::storage::backup
