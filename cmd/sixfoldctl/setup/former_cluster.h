// The package starts a single-host cluster when it is installed. These functions let `sixfoldctl
// init` and `sixfoldctl join` take its place. They never delete data.
#pragma once

#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Returns true if the cluster has never run, or if it is running and has neither a database nor a
/// run-time cluster.
bool IsUnusedCluster(const ClusterConfig& cluster);

/// Returns true if all local mounts of `successor` are mounts of `former`, as on the first host of
/// a cluster that has grown. MoveClusterAside() then moves their contents into a subdirectory of
/// each.
bool ReusesMounts(const ClusterConfig& former, const ClusterConfig& successor);

/// Moves the contents of the data_dir and log_dir of a stopped cluster into a new subdirectory of
/// data_dir, and returns its path. Mount points and the mounts of `successor` stay in place.
StatusOr<std::string> MoveClusterAside(const ClusterConfig& former, const ClusterConfig& successor);

}  // namespace sixfold::control
