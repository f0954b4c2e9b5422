// Describes clusters for `sixfoldctl cluster list` and for the results of operations, as the JSON
// object `Cluster` of docs/openapi.yaml, and as metrics.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "core/control/fleet/lifecycle/cluster_record.h"

namespace sixfold::control {

class RuntimeClusters;

/// Returns the resource ID of the cluster whose volume has this UUID.
std::string ResourceIdOf(std::string volume);
/// Describes a cluster.
nlohmann::ordered_json SummarizeCluster(const RuntimeClusters& clusters,
                                        const ClusterRecord& record);
/// Returns the metrics of the run-time clusters in the Prometheus text format.
std::string RuntimeClusterMetrics(const RuntimeClusters& clusters);

}  // namespace sixfold::control
