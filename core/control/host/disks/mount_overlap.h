// Detects a new mount that overlaps a directory which Sixfold already uses. Directories are
// compared by device and inode, so a symbolic link or a bind mount does not hide an overlap.
#pragma once

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Returns an error if a mount that `wanted` adds on this host is unusable, is another mount, or
/// lies in a directory whose contents Sixfold may delete. Blocks on all mounts.
Status CheckAddedMounts(const ClusterConfig& running, const ClusterConfig& wanted);

}  // namespace sixfold::control
