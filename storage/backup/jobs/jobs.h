// The jobs of sixfold-backup (docs/internals/formats/backup-jobs.md). A job blocks until it has
// finished. It may be killed at any time, and then be run again with the same request.
#pragma once

#include <memory>

#include "core/base/clock.h"
#include "storage/backup/catalog/timeline_index.h"
#include "storage/backup/jobs/backup_location.h"
#include "storage/backup/jobs/job_json.h"

namespace sixfold::storage::backup {

/// Runs the job that `request` describes, and prints its progress and its result. Returns the exit
/// status of the process.
int RunJob(const StatusOr<ClusterConfig>& cluster, const std::string& request);

struct JobContext {
  const ClusterConfig& cluster;
  const BackupJobRequest& request;
  EncryptedStore& store;  // The location that the request names, or else that of the cluster.
  OwnedStore& ownership;
  const Clock& clock;
  ProgressCallback progress;
};

/// Returns a name for a hold that no other job uses.
std::string NewHoldName();

/// Returns `status`. If it is DataLoss, the latest state of `head` cannot be restored. That is
/// then reported to the backup process, and the result also names the remedy.
Status ReportIfDamaged(ObjectStore& store, const Head& head, const Status& status);

/// Returns the warning about a head for which Head::derived() is true.
std::string DerivedHeadWarning(const ObjectStore& store, const Head& head);

/// Returns the text of a spec (format/spec_names.h), or NotFound.
StatusOr<std::string> LoadSpec(ObjectStore& store, const std::string& name);

StatusOr<Json> ListBackupsJob(const JobContext& job);
StatusOr<Json> CreateSnapshotJob(const JobContext& job);
StatusOr<Json> CopySnapshotJob(const JobContext& job);
StatusOr<Json> TagSnapshotJob(const JobContext& job);
StatusOr<Json> DeleteSnapshotJob(const JobContext& job);
StatusOr<Json> PurgeJob(const JobContext& job);
StatusOr<Json> ClaimJob(const JobContext& job);
StatusOr<Json> RewrapKeysJob(const JobContext& job);
StatusOr<Json> PlanRestoreJob(const JobContext& job);
StatusOr<Json> ReadSpecJob(const JobContext& job);
StatusOr<Json> RestoreJob(const JobContext& job);
StatusOr<Json> UnpackSnapshotJob(const JobContext& job);
StatusOr<Json> VerifyJob(const JobContext& job);

}  // namespace sixfold::storage::backup
