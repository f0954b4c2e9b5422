// Names the file through which sixfoldd gives a cluster's spec to sixfold-backup.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::topology {

/// Returns the path of the spec that is in effect, as YAML without secrets and host settings.
inline std::string BackupSpecFile(const ClusterConfig& cluster) {
  return cluster.RunDir() + "/spec.yaml";
}

}  // namespace sixfold::topology
