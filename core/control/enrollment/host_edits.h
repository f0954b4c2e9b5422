// Translates the addition or removal of a host into edits of the configuration file, or explains
// why it is refused. These functions are pure.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/reconfigure/config_file.h"

namespace sixfold::control {

/// Returns the edit that adds a host, or none if the cluster has it already. A port of 0 selects
/// the default.
StatusOr<ConfigEdits> AddHostEdits(const ClusterConfig& cluster, const HostConfig& host);

/// Returns the edits that remove a host, its instances and all references to them. Returns
/// FailedPrecondition if the host has storage or the cluster's only instances.
StatusOr<ConfigEdits> RemoveHostEdits(const ClusterConfig& cluster, const std::string& name);

}  // namespace sixfold::control
