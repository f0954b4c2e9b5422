// BackupService offers the typed operations on a cluster's backups and snapshots that APIs call. It
// validates requests, and leaves all work on the backup location to jobs of `sixfold-backup`.
//
// Creating, copying, exporting and deleting a snapshot and verifying and claiming the backup are
// durable operations. Their kinds are "create-snapshot", "copy-snapshot", "export-snapshot",
// "delete-snapshot", "verify-backup" and "claim-backup". The service also starts the scheduled
// verifications, on the host that runs the backup.
//
// An empty `url` in a request means the cluster's backup location. If the cluster has none, the
// request fails with FailedPrecondition. All methods run on the event loop's thread.
#pragma once

#include <string>
#include <string_view>

#include "core/cluster/messages/backup_contents.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/cluster/backup/backup_monitor.h"
#include "core/control/cluster/backup/export_task.h"
#include "core/control/store/operations/backup_jobs.h"

namespace sixfold::control {

inline constexpr char kCreateSnapshotKind[] = "create-snapshot";
inline constexpr char kCopySnapshotKind[] = "copy-snapshot";

struct CopySnapshotRequest {
  std::string name;
  std::string new_name;
  std::string url;     // The location of the existing snapshot.
  std::string to_url;  // The location of the copy. Empty means the cluster's backup location.
  TextMap tags = {};   // The tags of the copy.
};
JSON_STRUCT(CopySnapshotRequest) { JSON_REQUIRED(name, url, new_name, to_url, tags); }

/// Returns InvalidArgument unless `name` is allowed as the name of a snapshot.
Status ValidateSnapshotName(std::string_view name);

class BackupService {
 public:
  struct Dependencies {
    EventLoop& loop;
    const Clock& clock;
    const ClusterConfig& config;
    Operations& operations;
    BackupJobs& jobs;
    BackupMonitor* monitor;  // If null, the service only works on existing snapshots.
  };

  /// Registers the kinds of operations. The dependencies must outlive the service.
  explicit BackupService(const Dependencies& dependencies);

  /// Sets a function that can refuse a new snapshot.
  void set_check_snapshot(std::function<Status()> check) { check_snapshot_ = std::move(check); }

  BackupStatus DescribeBackup() const { return monitor_->Describe(); }
  /// Lists the backups and snapshots of all clusters in a location. `done` receives the result of
  /// the `list` job (docs/internals/formats/backup-jobs.md), with the key `url` added.
  void ListBackups(const std::string& url, const ResultCallback<messages::BackupListing>& done);
  /// Returns {"yaml": ...} with the spec in a snapshot, or else the latest one in the continuous
  /// backup of `source`. The arguments may be empty, and have the same defaults as in a restore.
  void ReadSpec(const std::string& url, const std::string& source, const std::string& snapshot,
                const ResultCallback<JsonObject>& done);

  StatusOr<OperationRecord> CreateSnapshot(const std::string& name, const TextMap& tags = {});
  /// Sets the tags in `set` and removes those in `remove`. `done` receives the snapshot.
  void TagSnapshot(const std::string& name, const TextMap& set,
                   const std::vector<std::string>& remove, const ResultCallback<JsonObject>& done);
  StatusOr<OperationRecord> CopySnapshot(const CopySnapshotRequest& request);
  StatusOr<OperationRecord> ExportSnapshot(ExportSnapshotRequest request);
  StatusOr<OperationRecord> DeleteSnapshot(const std::string& name, const std::string& url);
  /// Starts a verification. Fails with FailedPrecondition if one is running on this host.
  StatusOr<OperationRecord> VerifyBackup();
  /// Lets this host change a location that belongs to the place from which its files came.
  StatusOr<OperationRecord> ClaimBackup(const std::string& url);

  /// Starts a scheduled verification if one is due.
  void Poll(uint64_t now_ms);

 private:
  /// Registers a kind of operation that consists of one job, whose request is its parameters.
  void RegisterJob(const std::string& kind, const std::string& job);
  /// Returns the location that a request refers to.
  StatusOr<std::string> ResolveLocation(const std::string& url) const;
  /// Returns FailedPrecondition if an unfinished operation is creating or deleting the snapshot.
  Status CheckSnapshotIsIdle(const std::string& name, const std::string& url) const;

  const Clock& clock_;
  const ClusterConfig& config_;
  Operations& operations_;
  BackupJobs& jobs_;
  BackupMonitor* const monitor_;
  std::function<Status()> check_snapshot_ = OkStatus;
  uint64_t next_schedule_check_ms_ = 0;
  int64_t last_scheduled_us_ = 0;  // Keeps a cancelled verification from starting again at once.
};

/// Returns true if a scheduled verification should start at `now_us`. The first is due as soon as
/// there is something to verify. After a failure, the interval is at most an hour.
bool IsVerificationDue(const BackupStatus& status, int64_t last_scheduled_us, int64_t now_us);

}  // namespace sixfold::control
