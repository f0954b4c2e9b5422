// Runs the continuous backup of a cluster and publishes its status in the run directory.
#pragma once

#include "core/cluster/config/cluster_config.h"

namespace sixfold::storage::backup {

/// Returns after SIGTERM or SIGINT, once the remaining log is uploaded or a few seconds have
/// passed.
Status RunBackupProcess(const ClusterConfig& cluster);

}  // namespace sixfold::storage::backup
