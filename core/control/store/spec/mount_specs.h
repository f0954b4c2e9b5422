// Each mount that holds the log of a copy also has the file <storage ID>.spec, with the cluster's
// spec. The copies can therefore be started again after the loss of data_dir or of the whole store.
//
// If the deployment's first cluster is encrypted, the file is inside the encrypted directory
// sixfold-<id>. Otherwise it is beside it, because it may name the master key that opens it. It
// omits the keys that can contain secrets: the master password, `aws` and `event_subscriptions`.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/runtime/blocking_call.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {

inline constexpr const char* kKeysWithSecrets[] = {"aws", "event_subscriptions"};

struct MountSpec {
  uint64_t generation = 0;
  StoredSpec stored;
  bool stopped = false;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(MountSpec, generation, stored, stopped)

std::string MountSpecFile(const std::string& mount, const std::string& id);

/// Returns the mounts of this host that hold logs.
std::vector<std::string> LocalLogMounts(const ClusterConfig& cluster);

/// Reads the file. Returns NotFound if there is none, or if the mount has no files of the cluster.
/// Blocks on the disk.
StatusOr<MountSpec> ReadMountSpec(const std::string& mount, const std::string& id);

/// Returns AlreadyExists if the file on a mount names another volume. Blocks on the disks.
Status CheckMountsHoldVolume(const ClusterConfig& cluster, const std::string& volume);

/// Returns the newest spec of `volume` that at least `count` of this host's mounts have reached.
/// Blocks on the disks.
std::optional<MountSpec> FindSpecOnMounts(const ClusterConfig& cluster, const std::string& volume,
                                          size_t count);

/// Writes BackupSpecFile(), which omits the same keys.
Status PublishSpecForBackup(const DefinedCluster& cluster);

/// MountKeeper keeps those files of a cluster up to date. It also lets a run-time cluster
/// use a new disk as soon as another cluster does, by creating its directory there.
/// Each mount is accessed on a thread of its own.
class MountKeeper {
 public:
  explicit MountKeeper(const ClusterConfig& first, bool stopped = false)
      : first_id_(first.storage_id()), encrypts_(first.encryption.enabled()), stopped_(stopped) {}

  /// `cluster` is the spec that is in effect.
  void Poll(const DefinedCluster& cluster, uint64_t now_ms);

 private:
  struct Mount {
    BlockingCall call;
    uint64_t generation = 0;  // The generation of the last attempt.
    uint64_t next_ms = 0;
  };

  const std::string first_id_;
  const bool encrypts_;
  const bool stopped_;
  std::map<std::string, Mount> mounts_;  // By path.
};

}  // namespace sixfold::control
