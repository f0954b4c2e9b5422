// Looks on the disks of this host for the copies of run-time clusters. It examines each disk on a
// thread of its own, and gives up on one that hangs.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/base/runtime/blocking_calls.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/mount_specs.h"

namespace sixfold::control {

struct FoundMount {
  std::string storage_id;
  MountSpec spec;
  uint32_t copies = 0;
  std::string in_use;  // Explains who uses one of the copies, or is empty.
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(FoundMount, storage_id, spec, copies, in_use)

using CopiesFound = std::function<void(const std::vector<FoundMount>& mounts)>;

/// Searches the mounts of `first`, the deployment's first cluster.
void SearchCopies(BlockingCalls& calls, const ClusterConfig& first, const CopiesFound& done);

}  // namespace sixfold::control
