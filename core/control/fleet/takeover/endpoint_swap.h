// Exchanges the addresses of the endpoints of two clusters, so that a restored or cloned cluster
// receives the clients of the original.
//
// The cluster endpoints are paired in their order, and so are the reader endpoints. Other endpoints
// are paired if they have the same name and type. An allow-list moves with its address. Both specs
// change in one transaction, and the listening sockets stay open. Established connections remain
// with the cluster that accepted them.
#pragma once

#include <string>

#include "core/control/cluster/reconfigure/reconfigurer.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"

namespace sixfold::control {

void SwapEndpoints(RuntimeClusters& clusters, const std::string& one, const std::string& other,
                   const ChangeCallback& done);

}  // namespace sixfold::control
