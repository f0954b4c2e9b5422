// Applies the placement rule (reader_placement.h) to a cluster's configuration and to the reports
// of its hosts.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/host/peers/host_resources.h"

namespace sixfold::control {

/// Returns the resources of a host, or nothing if it is unreachable.
using FindHostResources = std::function<std::optional<HostResources>(const std::string& host)>;

/// Sets the host and the AZ of a new reader of a cluster with several hosts. Returns
/// ResourceExhausted if no host has enough memory to spare.
Status AssignReaderHost(const ClusterConfig& cluster, const FindHostResources& find_resources,
                        const std::set<std::string>& down_azs, InstanceConfig* reader);

}  // namespace sixfold::control
