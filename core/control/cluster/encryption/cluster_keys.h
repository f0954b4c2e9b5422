// ClusterKeys holds the unwrapped data keys of the first cluster, the "owner", and of its
// run-time clusters on this host.
//
// 1. A cluster is unlocked before anything else reads or writes its directories.
// 2. If the owner is encrypted, its run-time clusters use its data key. Otherwise an encrypted
//    run-time cluster stores a key of its own. A clone has the key of its source, because the two
//    share files through hard links.
// 3. Clusters can share a key, so keys leave the kernel only when sixfoldd stops cleanly.
// 4. While the key service is unavailable, the keys stay in the kernel, and sixfoldd can start
//    with them. It unwraps them again when the service returns.
//
// All methods run on the event loop's thread. Only UnlockOwner(), UnlockAllMounts() and the
// destructor wait for a key service or a mount.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/aws/encryption/data_key.h"
#include "core/base/runtime/blocking_call.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/runtime/worker_thread.h"

namespace sixfold::control {

/// Records in data_dir which master key wraps the data key. The spec cannot be read before the
/// cluster is unlocked, and this host's configuration file may name an earlier key.
Status RecordMasterKey(const ClusterConfig& cluster);

class ClusterKeys {
 public:
  struct Entry {
    /// The cluster's directories, and the master key that wraps `key` now.
    ClusterConfig cluster;
    encryption::DataKey key;
    bool deleted = false;  // A cluster without encryption has taken its ID.
  };

  explicit ClusterKeys(EventLoop& loop) : loop_(loop) {}
  ClusterKeys(const ClusterKeys&) = delete;
  /// Removes the keys from the kernel if LockWhenDestroyed() was called.
  ~ClusterKeys();

  /// Unlocks the owner's directories, or verifies that they are not encrypted.
  Status UnlockOwner(const ClusterConfig& owner);
  /// Unlocks the mounts that the owner's spec has in addition to those in its file.
  Status UnlockAllMounts(ClusterConfig owner);
  /// Does the same as UnlockOwner() for a run-time cluster. Returns false while another
  /// thread does that; the call after a result starts again. `cloned_from` is empty unless a clone
  /// is being created.
  StatusOr<bool> PollUnlock(const ClusterConfig& cluster, const std::string& volume,
                            const std::string& cloned_from);
  /// Unlocks a run-time cluster that does not run, if necessary, and logs a failure. Returns true
  /// once no attempt is in progress, so that the cluster's files can be removed afterwards.
  bool PollUnlockIfLocked(const ClusterConfig& cluster, const std::string& volume);
  /// Returns a function for any thread that encrypts the new directories of an unlocked cluster.
  std::function<Status()> DirectoryProtection(const ClusterConfig& cluster);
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
  struct Attempt {
    BlockingCall call;
    /// Null without encryption. `call` sets the key before it gives that to the kernel.
    std::shared_ptr<Entry> entry;
    uint64_t started_ms = 0;
  };

  Attempt StartAttempt(const ClusterConfig& cluster, const std::string& cloned_from);
  /// Keeps the key of `entry`, if it has one.
  void Install(const Entry& entry);
  /// Asks the key service, until it answers, for a key that only the kernel has.
  void UnwrapLater(const std::string& id);

  EventLoop& loop_;
  std::optional<encryption::DataKey> owner_key_;     // It has no stored form.
  std::map<std::string, Entry> entries_;             // By storage ID.
  std::map<std::string, Attempt> attempts_;          // By volume.
  std::map<std::string, EventLoop::Watch> retries_;  // By storage ID.
  bool lock_ = false;
  std::unique_ptr<WorkerThread> worker_;  // It is started on demand.
};

/// Disables core dumps for this process and for the processes that it starts from now on.
void DisableCoreDumps();

/// Returns the swap files and devices that are neither on dm-crypt nor in memory.
std::vector<std::string> UnencryptedSwapAreas();

}  // namespace sixfold::control
