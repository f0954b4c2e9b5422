// Renders a cluster's description for the native API.
#pragma once

#include "core/control/cluster/view/cluster_description.h"

namespace sixfold::control {

/// Returns the response to `GET /v1/status` (docs/openapi.yaml).
nlohmann::ordered_json StatusJson(const ClusterDescription& cluster);
/// Renders the capacity range and the resources of each instance, for GET /v1/serverless.
nlohmann::ordered_json ServerlessJson(const ClusterDescription& cluster);

}  // namespace sixfold::control
