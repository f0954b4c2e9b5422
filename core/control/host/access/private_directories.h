// Makes the directories of a cluster private before sixfoldd uses them, including those that an
// earlier release created with wider modes. The rules are in core/base/disk/private_files.h.
#pragma once

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Creates data_dir and log_dir if they are missing, and makes them and Sixfold's own files in them
/// private. Returns FailedPrecondition with a remedy if a directory belongs to another user.
Status SecureDataDirectory(const ClusterConfig& config);

/// Secures and checks the mounts of a cluster that is about to start, and blocks on them. Returns
/// false if they hold no copies. It does not wait for the mounts of a cluster that is still
/// running, which continues without a disk that has failed.
StatusOr<bool> PrepareMounts(const ClusterConfig& config);

}  // namespace sixfold::control
