// ClusterKeys holds the unwrapped data keys of a file-defined cluster, the "owner", and of its
// run-time clusters on this host.
//
// 1. A cluster is unlocked before anything else reads or writes its directories.
// 2. If the owner is encrypted, its run-time clusters use its data key. Otherwise an encrypted
//    run-time cluster stores a key of its own. A clone has the key of its source, because the two
//    share files through hard links.
// 3. Clusters can share a key, so keys leave the kernel only when sixfoldd stops cleanly.
//
// All methods run on the event loop's thread. Only UnlockOwner() waits for a key service.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/aws/encryption/data_key.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/runtime/worker_thread.h"

namespace sixfold::control {

class ClusterKeys {
 public:
  struct Entry {
    /// The cluster's directories, and the master key that wraps `key` now.
    ClusterConfig cluster;
    encryption::DataKey key;
  };

  explicit ClusterKeys(EventLoop& loop) : loop_(loop) {}
  ClusterKeys(const ClusterKeys&) = delete;
  /// Removes the keys from the kernel if LockWhenDestroyed() was called.
  ~ClusterKeys();

  /// Unlocks the owner's directories, or verifies that they are not encrypted.
  Status UnlockOwner(const ClusterConfig& owner);
  /// Does the same for a run-time cluster. Returns false while the key service is being asked; the
  /// call after a result asks it again. `cloned_from` is empty unless a clone is being created.
  StatusOr<bool> PollUnlock(const ClusterConfig& cluster, const std::string& volume,
                            const std::string& cloned_from);
  /// Unlocks a run-time cluster that does not run, if necessary, and logs a failure. Returns true
  /// once no attempt is in progress, so that the cluster's files can be removed afterwards.
  bool PollUnlockIfLocked(const ClusterConfig& cluster, const std::string& volume);
  /// Encrypts the new, empty directories of a cluster that has been unlocked.
  Status ProtectNewDirectories(const ClusterConfig& cluster);
  /// Returns an error unless the last attempt to unlock the cluster matches its configuration.
  Status CheckUnlocked(const ClusterConfig& cluster);
  void LockWhenDestroyed() { lock_ = true; }

  /// Returns the entry of a cluster, or null if it is not encrypted. It lives as long as this
  /// object.
  Entry* Find(const ClusterConfig& cluster);
  /// Returns the thread for periodic checks of master keys. It outlives the run-time clusters, so
  /// that stopping one of them does not wait for a key service.
  BackgroundWorker& ProbeWorker();

 private:
  using Attempt = std::optional<StatusOr<encryption::DataKey>>;  // It is empty while it runs.

  std::shared_ptr<Attempt> StartAttempt(const ClusterConfig& cluster,
                                        const std::string& cloned_from);
  Status Install(const ClusterConfig& cluster, const StatusOr<encryption::DataKey>& key);

  EventLoop& loop_;
  std::optional<encryption::DataKey> owner_key_;              // It has no stored form.
  std::map<std::string, Entry> entries_;                      // By cluster ID.
  std::map<std::string, std::shared_ptr<Attempt>> attempts_;  // By volume.
  bool lock_ = false;
  std::unique_ptr<WorkerThread> worker_;        // It is started on demand.
  std::unique_ptr<WorkerThread> probe_worker_;  // It is started on demand.
};

}  // namespace sixfold::control
