// Translates the options that export logs to CloudWatch Logs into the key `cloudwatch.logs`. For a
// cluster without an endpoint for that service, they are only stored and returned.
#pragma once

#include <set>
#include <string>

#include "core/cluster/config/engine_traits.h"
#include "core/rds/clusters/db_cluster.h"
#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

inline constexpr const char* kExportableLogTypes[] = {"audit", "error", "general", "slowquery"};

/// Adds the effect of EnableCloudwatchLogsExports or CloudwatchLogsExportConfiguration to the
/// cluster patch `patch`. `cluster` is the cluster that is modified, or the source of a new one.
/// Throws AwsError for a type of log that `engine` cannot export, or one that is both enabled and
/// disabled.
void ParseLogExports(const Parameters& parameters, const DbCluster& cluster,
                     const EngineTraits& engine, Json* patch);

/// Returns the member `EnabledCloudwatchLogsExports`.
std::set<std::string> EnabledLogExports(const DbCluster& cluster);

}  // namespace sixfold::rds
