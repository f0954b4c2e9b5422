// Provides the first steps of the program of an instance, which are the same for every engine.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::instance {

/// Reads the configuration of a cluster, including the values of its parameter groups. Returns an
/// error unless this release may run in the cluster and the instance belongs to this host.
StatusOr<ClusterConfig> LoadCluster(const std::string& config_path, const std::string& cluster_id,
                                    const std::string& host, const std::string& instance_id);

/// Sets up the log, the crash report, the signals and the limits of the process.
void PrepareProcess(const ClusterConfig& cluster, const std::string& instance_id);

/// Prints an error that a restart cannot remove, and returns the exit status that says so.
int ReportCannotWork(const Status& error);
/// Logs why the server did not start, and returns the exit status. InvalidArgument counts as an
/// error that a restart cannot remove.
int ReportFailedStart(const Status& error);

}  // namespace sixfold::instance
