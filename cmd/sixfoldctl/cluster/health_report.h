// Reports the health of a cluster for `sixfoldctl status` and `sixfoldctl wait`.
#pragma once

#include <string>

#include "cmd/sixfoldctl/command/api_request.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Formats the API's `Health` object: the state, then one line for each reason and warning.
std::string HealthText(const Json& health);

/// Waits until every process is up and a commit would succeed; with `healthy`, also until the
/// cluster is not degraded. Returns the exit status.
int WaitForCluster(const ClusterConfig& cluster, double timeout_s, bool healthy, bool as_json);

}  // namespace sixfold::control
