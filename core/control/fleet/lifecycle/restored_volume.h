// The origin of a volume that is restored from a backup. Its parameters are {"plan": ...}, with the
// result of the job `plan_restore`. Each host runs the job `restore` with that plan.
#pragma once

#include <cstdint>

#include "core/control/fleet/lifecycle/runtime_clusters.h"

namespace sixfold::control {

inline constexpr char kRestoredOrigin[] = "restored";

/// `clusters` must outlive the result.
VolumeOrigin RestoredVolumeOrigin(const RuntimeClusters& clusters);

/// Returns ResourceExhausted unless the disks of this host have room for its copies of `cluster`,
/// each with its node's share of `volume_bytes` of rows and a new log. Only the first two mounts of
/// a node need room for a log, and for `extra_log_bytes` beside it. The mounts need not exist yet.
Status CheckSpaceForCopies(const ClusterConfig& cluster, uint64_t volume_bytes,
                           uint64_t extra_log_bytes = 0, const NodeShares& shares = {});

}  // namespace sixfold::control
