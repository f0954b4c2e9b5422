// StoredSpec is the value of the key specs/<storage ID> in the store
// (docs/internals/formats/store.md). Every cluster has one, however it was created.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/cluster_spec.h"

namespace sixfold::control {

struct StoredSpec {
  static constexpr uint32_t kFormat = 1;

  uint32_t format = kFormat;
  ClusterSpec spec;
  ClusterSpec applied_file;  // The spec in the last file that was applied, or else the first spec.
  /// The UUID that distinguishes clusters with the same ID. It is empty for a deployment's first
  /// cluster.
  std::string volume = {};
  std::string master_password = {};  // It is empty if each host takes it from its own file.
  /// For an adopted cluster, the patch that resumes its backup and its side effects.
  SpecValue resumption = {};
  /// These two are empty if the cluster's ID is its storage ID.
  std::string id = {};
  std::string storage_id = {};

  void SetIds(const std::string& new_id, const std::string& of_storage) {
    id = new_id == of_storage ? "" : new_id;
    storage_id = id.empty() ? "" : of_storage;
  }
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(StoredSpec, format, spec, applied_file, volume,
                                                master_password, resumption, id, storage_id)

inline constexpr char kSpecPrefix[] = "specs/";
inline constexpr char kClusterRecordPrefix[] = "lifecycle/clusters/";

/// The spec of the first cluster also has the hosts and the defaults for new clusters. When that
/// cluster is deleted, its spec remains under this ID.
inline constexpr char kDefaultsId[] = "sixfold_defaults";

/// Holds a valid spec, and its meaning on this host.
struct DefinedCluster {
  StoredSpec stored;
  uint64_t generation = 0;  // It is 0 if the spec is not from the store.
  std::string text;         // The configuration file for the processes of this host.
  ClusterConfig config;
};

}  // namespace sixfold::control
