// Applies a patch (reconfigure/cluster_patch.h) to the configuration of a cluster on this host,
// whether it is running or not. All of the patch is validated before anything changes. A new master
// password that no writer can store yet is kept until one can.
#pragma once

#include <string>

#include "core/control/lifecycle/runtime_clusters.h"

namespace sixfold::control {

/// `patch` is JSON text. `done` receives InvalidArgument if it or its result is invalid.
void ModifyClusterConfig(RuntimeClusters& clusters, const std::string& id, const std::string& patch,
                         const ChangeCallback& done);

}  // namespace sixfold::control
