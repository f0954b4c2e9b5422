// Generates the configuration file of a run-time cluster from that of its source, in two steps.
//
// The definition is the part that all hosts share: the master user, instances, endpoints,
// parameters, tags, settings, auto scaling, the maintenance window and the backup. It is stored in
// the cluster's record. Each host adds its own paths and secrets to it: the directories, the master
// password, and the sections `aws`, `hosts`, `tls` and `etcd`.
#pragma once

#include <string>

#include "core/config/cluster_config.h"
#include "core/control/lifecycle/address_assignment.h"

namespace sixfold::control {

/// A cluster together with the text of the file that defines it.
struct DefinedCluster {
  std::string text;
  ClusterConfig config;
};

/// Returns the definition of a new cluster. An endpoint whose name begins with the source's ID is
/// renamed after `id`. The readers of auto scaling are not inherited.
StatusOr<std::string> DefineCluster(const std::string& id, const DefinedCluster& source,
                                    const AssignedAddresses& addresses);

/// Returns this host's validated configuration of a run-time cluster. `owner` is the file-defined
/// cluster. Returns InvalidArgument if, for example, the ID makes a socket path too long.
StatusOr<DefinedCluster> GenerateClusterConfig(const ClusterRecord& record,
                                               const DefinedCluster& source,
                                               const ClusterConfig& owner);

}  // namespace sixfold::control
