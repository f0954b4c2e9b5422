// Describes global clusters for the API, for the instances and for Prometheus.
#pragma once

#include <string>

#include "core/cluster/topology/global_status.h"
#include "core/control/fleet/global/global_catalog.h"
#include "core/control/fleet/global/member_reports.h"

namespace sixfold::control {

class GlobalClusters;

/// Returns the object `GlobalCluster` of docs/openapi.yaml.
nlohmann::ordered_json DescribeGlobalCluster(GlobalClusters& global, const GlobalRecord& record);
/// Returns the response to GET /v1/global_clusters.
nlohmann::ordered_json DescribeGlobalClusters(GlobalClusters& global);
/// Returns the "id" of the global cluster of a volume and its "role" there as JSON, or null.
nlohmann::ordered_json DescribeGlobalMembership(const GlobalRecords& records,
                                                const std::string& volume);
/// Returns the contents of run/global.json for the member `key`, which is `cluster`.
topology::GlobalStatus GlobalStatusOf(const GlobalRecord& record, const std::string& key,
                                      const MemberReports& reports, const ClusterConfig& cluster);
/// Returns the metrics of the regions and the members in the Prometheus text format.
std::string GlobalClusterMetrics(GlobalClusters& global);

}  // namespace sixfold::control
