// EncryptionService keeps the directories of a running cluster unlocked, and rotates its master
// key. A rotation wraps the same data keys again, so it rewrites no data and pauses no client:
//
//   1. Wrap the data key of the directories with the new master key, and verify the result.
//   2. If the configuration changes, add the new master key to the backup, and keep the old one.
//   3. Replace each copy of the wrapped key atomically, that in data_dir first.
//   4. Leave only the new master key in the backup, once the configuration names it.
//
// After a crash at any point, the old or the new master key opens the cluster and its backup, and
// the rotation can be repeated.
//
// All methods run on the event loop's thread. Another thread waits for the key service.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/runtime/blocking_calls.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/cluster/encryption/cluster_keys.h"
#include "core/control/cluster/encryption/master_key_monitor.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/host/supervisor/lifetime.h"

namespace sixfold::encryption {
struct UnlockReport;
}

namespace sixfold::control {

class BackupJobs;
class EventHistory;
class PeerHosts;
class Reconfigurer;
struct ChangeSummary;

struct EncryptionStatus {
  bool enabled = false;
  std::string data_key_id;
  /// True if the directories use the data key of the first cluster. The next three members
  /// are then not set.
  bool uses_owner_key = false;
  std::string master_key_id;  // The master key that wraps the data key.
  int64_t wrapped_us = 0;     // The Unix time of the last rotation, or of the key's creation.
  uint64_t key_copies = 0;    // The number of current copies of the wrapped key.
  std::string problem;        // The reason why a directory or a copy of the key is not in order.
  std::vector<std::string> warnings;
};
JSON_STRUCT(EncryptionStatus) {
  JSON_REQUIRED(enabled);
  if (!value.enabled) return;
  JSON_REQUIRED(data_key_id, uses_owner_key, master_key_id, wrapped_us, key_copies, problem,
                warnings);
}

/// Describes a completed rotation.
struct RotationResult {
  bool backup_rotated = false;  // False if the backup is disabled.
  /// The IDs of the master keys that this cluster and the backups in its location still need, by
  /// cluster ID.
  std::map<std::string, std::set<std::string>> needed_keys;
};

class EncryptionService {
 public:
  using RotationCallback = std::function<void(StatusOr<RotationResult>)>;

  struct Dependencies {
    EventLoop& loop;
    const ClusterConfig& config;
    ClusterKeys& keys;
    Reconfigurer& reconfigurer;
    BackupJobs& backup_jobs;
    EventHistory& events;
    PeerHosts& peers;
  };

  /// Registers the handling of configuration changes. The dependencies must outlive the object.
  explicit EncryptionService(const Dependencies& dependencies);
  EncryptionService(const EncryptionService&) = delete;

  EncryptionStatus Describe() const;
  /// Returns false if the last check has found that the master key cannot unwrap the data key.
  bool master_key_is_usable() const { return !monitor_ || monitor_->problem().empty(); }
  /// Wraps the data keys with the current version of the configured master key, on all hosts. The
  /// other hosts receive the keys in this host's key file.
  void Rotate(const RotationCallback& done);
  /// Gives the key to disks that have just been mounted, without waiting for the periodic check.
  /// `done` receives an error if a disk hangs.
  void UnlockDisks(const StatusCallback& done);
  /// Starts no further work. `done` runs when the destructor would no longer wait for any.
  void Stop(const std::function<void()>& done);

 private:
  /// Returns a check that the directories that `wanted` adds can be encrypted.
  std::function<Status()> CheckOfNewDirectories(const ClusterConfig& wanted) const;
  void RotateOnOtherHosts(const StatusCallback& done);
  /// Runs this host's part of a rotation on another host. `keys` are in hexadecimal digits.
  void FollowRotation(const std::vector<std::string>& keys, const StatusCallback& done);
  void FinishRotation(const RotationCallback& done, StatusOr<RotationResult> result);
  /// Runs steps 1 to 3 for the master key of `wanted`.
  void Rewrap(const ClusterConfig& wanted, const StatusCallback& done);
  void WrapAndStoreKey(const ClusterConfig& wanted, const StatusCallback& done);
  void StoreKey(const ClusterConfig& wanted, const encryption::DataKey& key,
                const StatusCallback& done);
  void RewrapBackup(const EncryptionConfig& target, bool keep_previous,
                    const RotationCallback& done);
  /// Runs step 4 if a change of the master key has been applied.
  void OnApplied(ChangeSummary* summary);
  void RetirePreviousKey();
  /// Returns to the configured master key if the change to another one was not stored.
  void UndoAbandonedRotation();
  void CheckDirectories(const StatusCallback& done);
  void Record(const StatusOr<encryption::UnlockReport>& report);
  void RecordFailure(const std::string& message);
  /// Runs `job` on the other thread, and then `done` unless this object has been destroyed.
  void RunInBackground(std::function<Status()> job, StatusCallback done);

  const Dependencies dependencies_;
  const ClusterConfig& config_;
  ClusterKeys::Entry* const entry_;  // Null if the cluster is not encrypted.
  EncryptionConfig applied_;         // The master key when the last change was applied.
  EncryptionStatus findings_;        // Only key_copies, problem and warnings are set.
  std::optional<MasterKeyMonitor> monitor_;
  std::string rotated_to_;  // The ID of the master key of the last rotation.
  std::string incomplete_;  // The reason why the last rotation did not finish, if it did not.
  bool rotating_ = false;
  uint64_t differing_us_ =
      0;                   // For this long, another key than the configured one has been in use.
  bool retiring_ = false;  // Step 4 of an applied change is running.
  std::function<void()> after_retiring_;  // Starts the rotation that waits for that step.
  size_t checks_ = 0;  // The number of checks of the directories that have not ended.
  bool stopped_ = false;
  std::unique_ptr<WorkerThread> worker_;
  BlockingCalls unlocks_{dependencies_.loop};
  EventLoop::Watch timer_;
  Lifetime lifetime_;
};

}  // namespace sixfold::control
