// Detects a new mount that overlaps a directory which Sixfold already uses. Directories are
// compared by device and inode, so a symbolic link or a bind mount does not hide an overlap.
#pragma once

#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Returns FailedPrecondition if the directory `path` is another of this host's mounts, or lies in
/// a directory whose contents Sixfold may delete. `wanted` is the AZ with `path` among its mounts.
Status CheckMountDoesNotOverlap(const ClusterConfig& cluster, const AzConfig& wanted,
                                const std::string& path);

/// Returns an error unless the mounts that `wanted` adds on this host are usable. Blocks on all
/// mounts.
Status CheckAddedMounts(const ClusterConfig& running, const ClusterConfig& wanted);

}  // namespace sixfold::control
