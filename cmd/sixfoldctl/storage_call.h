// One request to the storage daemon of an AZ: over its control socket, or of several hosts through
// this one's sixfoldd.
#pragma once

#include <string>

#include "core/config/cluster_config.h"

namespace sixfold::control {

StatusOr<std::string> StorageCall(const ClusterConfig& cluster, const AzConfig& az,
                                  const std::string& request, uint64_t timeout_ms);

}  // namespace sixfold::control
