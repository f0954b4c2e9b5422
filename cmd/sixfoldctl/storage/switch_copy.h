// `sixfoldctl copy detach`, `attach` and `replace`: take one of the volume's six copies offline so
// that its disk can be unmounted or replaced, and bring it back online.
#pragma once

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Detaches or attaches a copy, and returns once its files are closed or open again. Without
/// `force`, a detach goes through sixfoldd, which refuses if too few copies would remain to commit.
/// Returns NotFound if no reachable storage daemon has the copy.
Status SwitchCopy(const ClusterConfig& cluster, uint64_t copy, bool attach, bool force);

/// Notifies the storage daemon of `az` that the disk at `mount` was replaced by an empty one, so
/// that it builds a new copy there. Returns once the rebuild has begun, or NotFound if the AZ does
/// not exist.
Status ReplaceDisk(const ClusterConfig& cluster, const std::string& az, const std::string& mount);

}  // namespace sixfold::control
