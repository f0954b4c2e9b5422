// Each mount that holds the log of a copy also has the file <storage ID>.spec, with the cluster's
// spec and state. The copies can therefore be started again after the loss or rollback of the
// store.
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
#include "core/control/store/spec/spec_catalog.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {

inline constexpr const char* kKeysWithSecrets[] = {"aws", "event_subscriptions"};

struct MountSpec {
  uint64_t generation = 0;
  StoredSpec stored;
  uint64_t record_generation = 0;
  std::string record = {};  // The entry under kClusterRecordPrefix, if there is one.

  std::pair<uint64_t, uint64_t> version() const { return {generation, record_generation}; }
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(MountSpec, generation, stored, record_generation,
                                                record)

/// Returns the mounts of this host that hold logs.
std::vector<std::string> LocalLogMounts(const ClusterConfig& cluster);

/// Reads the file. Returns NotFound if there is none, or if the mount has no files of the cluster.
/// Blocks on the disk.
StatusOr<MountSpec> ReadMountSpec(const std::string& mount, const std::string& id);

/// Returns AlreadyExists if most files on the mounts name another volume. Blocks on the disks.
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
  explicit MountKeeper(const SpecCatalog& specs) : specs_(specs) {}

  /// `cluster` is the spec that is in effect.
  void Poll(const DefinedCluster& cluster, uint64_t now_ms);

 private:
  struct Mount {
    BlockingCall call;
    std::pair<uint64_t, uint64_t> version;  // The MountSpec::version() of the last attempt.
    uint64_t next_ms = 0;
  };

  const SpecCatalog& specs_;
  std::map<std::string, Mount> mounts_;  // By path.
};

}  // namespace sixfold::control
