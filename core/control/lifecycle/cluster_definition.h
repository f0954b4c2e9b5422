// Generates the configuration file of a run-time cluster from that of its source, in two steps.
//
// The definition is the part that all hosts share: the master user, instances, endpoints,
// parameters, tags, settings, auto scaling, the maintenance window and the backup. It is stored in
// the cluster's record. Each host adds its own paths and secrets to it: the directories, the master
// password, and the sections `aws`, `hosts`, `tls` and `etcd`.
#pragma once

#include <functional>
#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/lifecycle/address_assignment.h"

namespace sixfold::control {

/// A cluster together with the text of the file that defines it.
struct DefinedCluster {
  std::string text;
  ClusterConfig config;
};

/// A new cluster without instances begins with this one, which is removed once it has opened the
/// volume. The volume then has its master account, which every snapshot and clone must contain.
inline constexpr char kBootstrapInstance[] = "sixfold_bootstrap";

/// Describes how a new cluster differs from its source.
struct ClusterOverrides {
  /// If false, only the AZs, the mounts, the backup, the settings and the master account are
  /// inherited. The cluster then has no instances, and one endpoint each for its writer and
  /// readers.
  bool inherit_all = true;
  bool has_data = false;      // True for a restore or a clone.
  std::string config = "{}";  // A checked patch (reconfigure/cluster_patch.h) without the password.
};

struct ClusterDefinition {
  std::string text;
  AssignedAddresses addresses;
};

using AssignEndpoints = std::function<StatusOr<AssignedAddresses>(const AddressRequest& request)>;

/// Returns the definition of a new cluster. GenerateClusterConfig() validates it.
StatusOr<ClusterDefinition> DefineCluster(const std::string& id, const DefinedCluster& source,
                                          const ClusterOverrides& overrides,
                                          const AssignEndpoints& assign);

/// Returns this host's validated configuration of a run-time cluster. `owner` is the file-defined
/// cluster. Returns InvalidArgument if the definition is invalid.
StatusOr<DefinedCluster> GenerateClusterConfig(const ClusterRecord& record,
                                               const DefinedCluster& source,
                                               const ClusterConfig& owner);

}  // namespace sixfold::control
