// The origin of a volume that is a copy-on-write clone of a running cluster's. Its step makes the
// source's storage daemons fork the volume (core/cluster/topology/fork_coordinator.h).
#pragma once

#include "core/control/fleet/lifecycle/cluster_lifecycle.h"

namespace sixfold::control {

inline constexpr char kClonedOrigin[] = "cloned";

/// `clusters` must outlive the result.
VolumeOrigin ClonedVolumeOrigin(RuntimeClusters& clusters);

/// Starts the operation that creates a clone. Refuses, before anything changes, if the source is
/// not running, is being backtracked, or has too little disk space on this host.
void StartClone(ClusterLifecycle& lifecycle, const NewClusterRequest& request,
                const ClusterLifecycle::Started& done);

/// Returns true while any host is creating the volume of a clone of the cluster `id`, and while
/// that is unknown because `catalog` is null.
bool IsBeingCloned(const ClusterCatalog* catalog, const std::string& id);

}  // namespace sixfold::control
