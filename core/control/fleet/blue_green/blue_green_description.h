// Describes blue/green deployments for the API and for Prometheus.
#pragma once

#include <string>

#include "core/control/fleet/blue_green/member_clusters.h"

namespace sixfold::control {

/// Returns the reason why a standby is not replicating, and the remedy.
std::string DescribeStoppedReplication(const BlueGreenSideStatus& standby);

/// Returns the JSON object `BlueGreenDeployment` of docs/openapi.yaml, without the schemas.
nlohmann::ordered_json DescribeBlueGreen(const BlueGreenRecord& record,
                                         const BlueGreenReconciler& reconciler,
                                         const MemberClusters& members);

/// Returns the metrics for an array of such objects. `cluster` is the value of that label.
std::string BlueGreenMetrics(const std::string& cluster, const nlohmann::ordered_json& deployments);

}  // namespace sixfold::control
