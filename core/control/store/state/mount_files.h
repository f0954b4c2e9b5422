// The files of a cluster on a mount: the directory sixfold-<storage ID> with its copies and, beside
// it, its spec and its wrapped data key.
#pragma once

#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

std::string MountSpecFile(const std::string& mount, const std::string& id);

/// Removes the cluster's files from a mount. None has to exist. Stops at the first error. Blocks
/// until the change is durable.
Status RemoveClusterFromMount(const ClusterConfig& cluster, const std::string& mount);

}  // namespace sixfold::control
