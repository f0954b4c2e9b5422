// The table of endpoints that sixfoldd prints when a cluster has started.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/view/cluster_description.h"

namespace sixfold::control {

/// Returns the table, followed by a `mysql` command line for the first endpoint and the address of
/// the console. The command line contains the master password only if `with_password` is set.
std::string FormatEndpointTable(const ClusterDescription& cluster, const ClusterConfig& config,
                                const Config& file, bool with_password);

/// Returns a line with an `aws` command for the RDS API at `url`, signed with the first admin key.
/// Without such a key or `with_secret`, the command first creates a key.
std::string FormatAwsCommand(const Config& file, const std::string& url, bool with_secret);

}  // namespace sixfold::control
