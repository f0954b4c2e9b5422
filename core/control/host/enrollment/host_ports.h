// Lists the ports that the hosts need between them, and tests whether they are open.
#pragma once

#include <vector>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Returns the ports on which `host` accepts the other hosts for this cluster.
std::vector<uint16_t> InternalPortsOf(const ClusterConfig& cluster, const HostConfig& host);

struct PortProbe {
  std::vector<uint16_t> not_open;  // These ports have accepted no connection.
  std::vector<uint16_t> silent;    // These have not refused it either, as an unused port would.
};

/// Connects to all ports at once, and blocks for up to three seconds. Returns an error if the
/// address cannot be resolved.
StatusOr<PortProbe> ProbePorts(HostConfig host, const std::vector<uint16_t>& ports);

}  // namespace sixfold::control
