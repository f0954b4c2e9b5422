// Adds and removes the mounts and the storage nodes of a valid spec. Each function can be repeated.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/cluster_spec.h"

namespace sixfold::control {

/// `az` is the AZ before the edit, and `path` is absolute.
void SetMountListed(ClusterSpec& spec, const AzConfig& az, const std::string& path, bool listed);

/// A port of 0 in a new node is assigned later.
void SetNodeListed(ClusterSpec& spec, const StorageNodeConfig& node, bool listed);

}  // namespace sixfold::control
