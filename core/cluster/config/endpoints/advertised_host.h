// Names the host that clients should use for an address that listens on all interfaces.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"

namespace sixfold {

/// Returns the environment variable SIXFOLD_ADVERTISED_HOST, which a container sets because its
/// clients connect to published ports. Without it, returns this host's address in `hosts`, or else
/// the name of the machine.
std::string AdvertisedHost(const ClusterConfig& config);

}  // namespace sixfold
