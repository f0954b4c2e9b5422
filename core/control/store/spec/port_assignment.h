// Assigns the ports on which the processes of a cluster on several hosts reach each other. They lie
// in a range of 100 that begins at `first_port`:
//
// clang-format off
//   0        sixfoldd      1-3    storage daemons      11-26  instances      27-29  read servers
//   31-49    scaled readers       50-99  additional storage nodes, and assigned endpoints
// clang-format on
//
// The default port of an instance or a node follows from its position in its list. A running
// process cannot change its port, so the spec records a port as soon as the default would be wrong.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/cluster_spec.h"

namespace sixfold::control {

inline constexpr uint16_t kPortsPerCluster = 100;
inline constexpr uint16_t kEndpointPortOffset = 50;

/// Returns the start of the range of a valid spec.
uint16_t FirstPortOf(const ClusterSpec& spec);

/// Lets the instances and storage nodes of `before` keep their ports in `spec`, and gives new ones
/// free ports. Ports that `spec` states remain as they are.
void AssignPorts(ClusterSpec& spec, const ClusterConfig& before);

}  // namespace sixfold::control
