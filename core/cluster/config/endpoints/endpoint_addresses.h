// Describes the addresses that an endpoint has besides `listen`: its aliases and its readiness
// check.
//
// The listener of a readiness check is described as an endpoint of its own, so that its socket is
// opened, passed between processes and restricted by the allow-list like any other.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/config/cluster_config.h"

namespace sixfold {

/// Returns the cluster's endpoints, each followed by the listener of its readiness check, if any.
std::vector<EndpointConfig> EndpointListeners(const ClusterConfig& config);

/// Returns the endpoint whose readiness the listener with this name reports, or null.
const EndpointConfig* CheckedEndpoint(const ClusterConfig& config, std::string_view listener);

/// Returns true for an IP address, and for a DNS name, whose first label may be the wildcard `*`.
bool IsServerName(const std::string& text);

}  // namespace sixfold
