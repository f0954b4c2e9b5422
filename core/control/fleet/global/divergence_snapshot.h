// Saves the divergent commits of a former primary in a snapshot, before it rejoins its global
// cluster. The name of the snapshot follows from the member and its position, so a new sixfoldd
// finds the operation that its predecessor has started.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/status.h"

namespace sixfold::control {

class ManagedCluster;

std::string DivergenceSnapshotName(const std::string& member_key, uint64_t generation,
                                   uint64_t position_lsn);

/// Starts the snapshot if necessary. Returns true once it is complete, and false while it is being
/// taken. After an error, a later call tries again. `now_us` is the Unix time.
StatusOr<bool> PollDivergenceSnapshot(ManagedCluster& cluster, const std::string& name,
                                      int64_t now_us);

}  // namespace sixfold::control
