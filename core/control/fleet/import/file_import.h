// FileImport decides what a starting sixfoldd takes from its configuration file. A deployment
// without a spec imports the file. Later starts use the stored spec and only warn of edits, except
// in these cases, in which `sixfoldctl apply` cannot help:
//
// - The cluster has not come up since a start last took the file.
// - `sixfoldctl apply --at-next-start` has asked for it.
// - No process runs, and the edits say where the data is or how it is opened: they change data_dir,
//   the master key, or a key that cannot be changed while the cluster runs.
//
// The edits since this host last applied the file are then merged into the spec.
#pragma once

#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/config/services/encryption_config.h"
#include "core/control/store/spec/cluster_spec.h"
#include "core/control/store/spec/host_file.h"
#include "core/control/store/spec/mount_specs.h"
#include "core/control/store/spec/spec_catalog.h"
#include "core/control/store/spec/stored_spec.h"
#include "core/control/store/state/control_state.h"
#include "core/control/store/store_entry.h"

namespace sixfold::control {

/// Returns the file that requests the merge. If it contains "force", the edits win conflicts.
inline std::string ApplyAtStartFile(const ClusterConfig& cluster) {
  return cluster.data_dir + "/apply-at-next-start";
}

class FileImport {
 public:
  /// The references must outlive the object. `master_key` is the one that has unlocked the cluster.
  FileImport(SpecCatalog& specs, ControlState& state, const EncryptionConfig& master_key);

  /// Returns true if this host has never used the store.
  bool is_first_use() const { return !previous_.ok(); }

  /// Returns true if this start is the first of this host in a deployment that grows.
  bool begins_growth() const { return growth_.ok() && file_.first().is_multi_host(); }
  /// Returns true unless the store, or newer files on the mounts, give the first cluster another
  /// state.
  bool IsFirstClusterAvailable() const;
  /// Returns the first cluster as it should be, given what this host knows of the store.
  StatusOr<DefinedCluster> Choose() const;
  /// Adds the result of Choose() to a transaction.
  Status AddTo(StoreTransaction& transaction, const Clock& clock);
  /// Records what was imported, once that is in the store, and warns of edits that were not.
  void Finish();
  /// Records that the cluster has come up.
  void RecordStarted();

 private:
  StatusOr<DefinedCluster> Define(const StoredSpec& stored) const {
    return file_.Define(stored.id.empty() ? file_.first().storage_id() : stored.id, stored);
  }
  /// Refuses to run one of several hosts as a single host.
  Status CheckKeepsHosts() const;
  bool MustApplyEdits(const EncryptionConfig& master_key) const;
  /// Returns the spec of the first cluster if the store has lost it or has an older one.
  std::optional<MountSpec> Recover() const;
  /// Returns the spec on a cluster's mounts if it shows that the store has been rolled back.
  std::optional<MountSpec> NewerOnMounts(const std::string& id, const ClusterConfig& cluster) const;
  /// Returns true if the mounts have a newer record of a cluster than the store. A record of a
  /// deletion, or of another volume, does not count.
  bool HasNewerRecord(const MountSpec& found, const std::string& storage_id) const;
  /// Restores the run-time clusters after a rollback. Otherwise a completed creation could resume,
  /// and discard the copies or delete the cluster after a failure.
  void RepairRuntimeClusters(StoreTransaction& transaction) const;
  Status MergeEdits(const ClusterSpec& base, StoredSpec& stored) const;

  SpecCatalog& specs_;
  ControlState& state_;
  const HostFile file_;
  const std::string id_;
  const StatusOr<Config> previous_;      // The file that this host last applied.
  const StatusOr<std::string> request_;  // The contents of ApplyAtStartFile().
  const StatusOr<std::string> growth_;   // The contents of GrowthFile().
  const bool is_cold_start_;             // Only then are the mounts read, because one may hang.
  bool applies_edits_;
  const std::optional<MountSpec> recovered_;
  bool may_be_outdated_ = recovered_.has_value();  // The mounts are ahead of the local store.
};

}  // namespace sixfold::control
