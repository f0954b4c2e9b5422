// Resolves the option --cluster, which names a cluster of the configuration file or one of their
// run-time clusters.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

struct SelectedCluster {
  ClusterConfig cluster;
  std::string config_path;  // sixfoldd's configuration file.
  /// The cluster of the configuration file that manages `cluster`, which may be itself. Requests
  /// that create, stop, start or delete clusters go to its API.
  ClusterConfig owner;
};

/// Returns the cluster with this ID. An empty ID selects the file's only cluster.
StatusOr<SelectedCluster> SelectCluster(const Config& config, const std::string& id);

}  // namespace sixfold::control
