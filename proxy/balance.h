// Balances new connections among the eligible instances of an endpoint.
#pragma once

#include "core/cluster/config/cluster_config.h"
#include "proxy/instance_view.h"

namespace sixfold::proxy {

/// Returns the index of the chosen entry in `targets`, which must not be empty. `turn` is a counter
/// of the endpoint that drives round robin and breaks ties. The other policies choose the instance
/// with the fewest sessions, relative to its weight if the endpoint is weighted. An instance with
/// weight 0 is chosen only if there is no other.
size_t ChooseTarget(const EndpointConfig& endpoint,
                    const std::vector<InstanceView::Target>& targets, uint64_t turn);

}  // namespace sixfold::proxy
