// `sixfoldctl copy detach|attach ID`: takes one copy out of service so that its disk can be
// unmounted or replaced, and back in.
#pragma once

#include "core/base/status.h"
#include "core/config/cluster_config.h"

namespace sixfold::control {

/// Asks the storage daemon that has the copy. Returns once its files are closed (or open again).
/// Without `force`, a detach goes through sixfoldd, which refuses to break the write quorum.
Status SwitchCopy(const ClusterConfig& cluster, uint64_t copy, bool attach, bool force);

/// Tells the storage daemon of `az` that the disk at `mount` was replaced by an empty one, so that
/// it builds a new copy there (`sixfoldctl copy replace`). Returns once the rebuild has begun.
Status ReplaceDisk(const ClusterConfig& cluster, const std::string& az, const std::string& mount);

}  // namespace sixfold::control
