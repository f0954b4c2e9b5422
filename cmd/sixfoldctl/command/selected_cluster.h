// Resolves the option --cluster, which names a cluster of the configuration file or one of their
// run-time clusters.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

struct SelectedCluster {
  ClusterConfig cluster;
  std::string config_path;  // sixfoldd's configuration file.
  /// The first cluster of the deployment, which may be `cluster` itself and need not run.
  ClusterConfig owner;
};

/// Returns the cluster with this ID. An empty ID selects the cluster that has the ID of the file's
/// only entry, or else the cluster that this entry has created.
StatusOr<SelectedCluster> SelectCluster(const Config& config, const std::string& id);

}  // namespace sixfold::control
