// StoredSpec is the value of the key specs/<storage ID> in the store
// (docs/internals/formats/store.md). Every cluster has one, however it was created.
#pragma once

#include <set>
#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/cluster_spec.h"

namespace sixfold::control {

/// Describes the parts of a cluster that are not yet where its spec places them (fleet/growth).
struct Growth {
  std::string host;  // The host on which the cluster began. It is empty unless the cluster grows.
  /// The AZs that still run on that host, with their mounts there.
  std::map<std::string, std::vector<std::string>> unmoved_azs = {};
  /// The AZs that have moved, with the mounts that still hold their former copies.
  std::map<std::string, std::vector<std::string>> former_copies = {};
  /// Any other instance that names no host runs on that host.
  std::set<std::string> moved_instances = {};

  bool active() const { return !host.empty(); }
  bool operator==(const Growth&) const = default;
};

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Growth, host, unmoved_azs, former_copies,
                                                moved_instances)

struct StoredSpec {
  static constexpr uint32_t kFormat = 2;  // The newest format. Only a growth needs it.

  uint32_t format = 1;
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
  Growth growth = {};

  void SetGrowth(Growth next) {
    growth = std::move(next);
    format = growth.active() ? 2 : 1;
  }

  void SetIds(const std::string& new_id, const std::string& of_storage) {
    id = new_id == of_storage ? "" : new_id;
    storage_id = id.empty() ? "" : of_storage;
  }
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(StoredSpec, format, spec, applied_file, volume,
                                                master_password, resumption, id, storage_id, growth)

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
