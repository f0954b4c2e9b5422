// The actions that create, describe, modify and delete the endpoints of clusters. Only custom
// endpoints have identifiers, which are their names in the native API.
#pragma once

#include <string>

#include "core/rds/action/action.h"

namespace sixfold::rds {

struct EndpointInCluster {
  Json cluster;
  Json endpoint;  // An element of the cluster's `endpoints`.
};

/// Returns the custom endpoint with this identifier, ARN or resource ID. Throws
/// DBClusterEndpointNotFoundFault if there is none, and InvalidParameterValue if there are several.
EndpointInCluster FindCustomEndpoint(const Call& call, const std::string& identifier);

void AddEndpointActions(ActionTable& table);

}  // namespace sixfold::rds
