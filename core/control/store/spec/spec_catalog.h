// SpecCatalog gives the parts of the control plane the specs in the store, combined with this
// host's settings. spec_change.h changes them. All methods run on the event loop's thread.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/host_file.h"
#include "core/control/store/spec/stored_spec.h"
#include "core/control/store/state/control_state.h"
#include "core/control/store/store_entry.h"
#include "core/control/store/store_replica.h"

namespace sixfold::control {

/// Returns the ID of each cluster in the store, by its storage ID.
std::map<std::string, std::string> ReadClusterIds(const StoreReplica& store);

/// Returns the configuration file as it was when this host last applied it, or NotFound.
StatusOr<Config> ReadLastAppliedFile(const ControlState& state);

class SpecCatalog {
 public:
  using Cluster = std::shared_ptr<const DefinedCluster>;

  /// `store` and `state` must outlive the object. `file` is the file with which sixfoldd started.
  SpecCatalog(StoreReplica& store, ControlState& state, HostFile file);

  StoreReplica& store() const { return store_; }
  /// Returns the file whose host settings are in effect.
  const HostFile& file() const { return file_; }

  std::vector<std::string> Ids() const;
  /// Returns the current ID of the cluster that the configuration file has created.
  const std::string& first_id() const { return first_id_; }
  /// Returns the cluster for requests that name none: the one that has the ID in the configuration
  /// file, or else the first one.
  const std::string& default_id() const;
  /// Returns an unused storage ID for a new cluster.
  std::string NewStorageId(const std::string& id) const;
  /// Returns a cluster's spec without validating it, or NotFound.
  StatusOr<StoredSpec> Read(const std::string& id) const;
  /// Returns a cluster, or NotFound. The result is the same object until the spec or the host
  /// settings change.
  StatusOr<Cluster> Find(const std::string& id) const;

  StatusOr<Config> LastAppliedFile() const { return ReadLastAppliedFile(state_); }
  /// Puts the host settings of `file` into effect, and records that it has been applied.
  void SetAppliedFile(const HostFile& file);

 private:
  struct Cached {
    std::string sealed;
    StatusOr<Cluster> cluster;
  };

  void LoadIds();
  const StoreEntry* EntryOf(const std::string& id) const;
  StatusOr<Cluster> Define(const std::string& id, uint64_t generation) const;

  StoreReplica& store_;
  ControlState& state_;
  HostFile file_;
  std::string first_id_;
  std::map<std::string, std::string> storage_ids_;  // By cluster ID.
  mutable std::map<std::string, Cached> cache_;     // By cluster ID.
};

void PutSpec(StoreTransaction& transaction, const std::string& id, const StoredSpec& spec,
             uint64_t min_generation = 0);

/// Gives the cluster with this storage ID the ID `id`.
Status RenameSpec(const StoreReplica& store, const std::string& storage_id, const std::string& id,
                  StoreTransaction& transaction);

}  // namespace sixfold::control
