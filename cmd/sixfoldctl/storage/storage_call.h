// Sends requests to storage daemons.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Sends one JSON request to the daemon of a storage node and returns its reply. The request goes
/// to the daemon's control socket or, in a multi-host cluster, through the local sixfoldd.
StatusOr<std::string> StorageCall(const ClusterConfig& cluster, const std::string& node,
                                  const std::string& request, uint64_t timeout_ms);

}  // namespace sixfold::control
