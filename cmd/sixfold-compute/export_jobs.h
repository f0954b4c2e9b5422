// The jobs of a snapshot export (docs/internals/formats/backup-jobs.md). They run without an
// instance. A job may be killed at any time, and then be run again with the same request.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::server {

/// Runs the job that `request` describes, and prints its progress and its result. Returns the exit
/// status of the process.
int RunExportJob(const StatusOr<ClusterConfig>& cluster, const std::string& request);

}  // namespace sixfold::server
