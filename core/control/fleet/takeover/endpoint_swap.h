// Exchanges the addresses of the endpoints of two clusters, so that a restored or cloned cluster
// receives the clients of the original.
//
// The cluster endpoints are paired in their order, and so are the reader endpoints. Other endpoints
// are paired if they have the same name and type, apart from a prefix that is the cluster's ID. An
// allow-list moves with its address. Both specs change in one transaction, and the listening
// sockets stay open. Established connections remain with the cluster that accepted them.
#pragma once

#include <string>

#include "core/control/cluster/reconfigure/reconfigurer.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"

namespace sixfold::control {

/// Names one of the two clusters, and a further change of its spec, which may be null.
struct SwappedCluster {
  std::string id;
  SpecEdit edit = nullptr;
};

/// Adds the swap to a transaction of the store.
StatusOr<ChangeSummary> AddEndpointSwap(RuntimeClusters& clusters, const SwappedCluster& one,
                                        const SwappedCluster& other, StoreTransaction& transaction);

/// Waits until the hosts have applied a stored swap. `done` receives a sentence for each that has
/// not.
void AwaitEndpointSwap(RuntimeClusters& clusters, const std::string& one, const std::string& other,
                       const std::function<void(const std::vector<std::string>& pending)>& done);

/// Stores the swap and waits for it. It is refused for a member of a blue/green deployment.
void SwapEndpoints(RuntimeClusters& clusters, const std::string& one, const std::string& other,
                   const ChangeCallback& done);

}  // namespace sixfold::control
