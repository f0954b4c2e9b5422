// Determines the instances to which an endpoint may route a new connection. The functions have no
// side effects. The proxy balances among the resulting instances, and sixfoldctl displays them.
//
//   cluster    The writer; in a multi-master cluster, the coordinator.
//   reader     Every healthy reader within the lag limit, or the writers if there is none.
//   custom     Its healthy members (or all but the excluded instances), with readers subject to
//              the lag limit. With role `reader`, never the writer, even if no reader is left.
//   instance   The named instance, if it is healthy.
//
// If the readers of the cluster's engine serve no clients, only an instance endpoint leads to one.
#pragma once

#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/topology.h"

namespace sixfold::topology {

/// Holds the state of an instance that the topology record does not contain.
struct InstanceHealth {
  bool ready = false;  // True if its process is running and its status page says ready.
  uint64_t lag_ms = 0;
};

/// Returns the eligible instances in the order of `topology.members`, into which the pointers
/// point. `health[i]` describes `topology.members[i]`.
std::vector<const Member*> EligibleTargets(const EndpointConfig& endpoint,
                                           const ClusterConfig& cluster, const Topology& topology,
                                           const std::vector<InstanceHealth>& health);

/// Returns true for a custom endpoint with role `reader` whose only instance is currently the
/// writer. Such an endpoint has no target by design, so this is not a failure.
bool WaitsForReader(const EndpointConfig& endpoint, const Topology& topology);

}  // namespace sixfold::topology
