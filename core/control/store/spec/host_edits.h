// Adds and removes the hosts, mounts and storage nodes of a valid spec, or explains why that is
// refused. These functions are pure, and those for storage can be repeated.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/cluster_spec.h"

namespace sixfold::control {

/// Adds a host unless the cluster has it already. A port of 0 selects the default.
Status AddHostTo(ClusterSpec& spec, const ClusterConfig& cluster, const HostConfig& host);

/// Removes a host, its instances and all references to them. Returns FailedPrecondition if the host
/// has storage or the cluster's only instances.
Status RemoveHostFrom(ClusterSpec& spec, const ClusterConfig& cluster, const std::string& name);

/// Adds and updates the hosts of a run-time cluster to match `hosts`. A new host gets a port from
/// the cluster's range.
void InheritHosts(ClusterSpec& spec, const std::vector<HostConfig>& hosts);

/// `az` is the AZ before the edit, and `path` is absolute.
void SetMountListed(ClusterSpec& spec, const AzConfig& az, const std::string& path, bool listed);

/// A port of 0 in a new node is assigned later.
void SetNodeListed(ClusterSpec& spec, const StorageNodeConfig& node, bool listed);

}  // namespace sixfold::control
