// Renders clusters, instances and endpoints as the shapes of the RDS service model.
//
// An option that is not set is omitted rather than empty, because Terraform would report an empty
// element as a difference from its configuration.
#pragma once

#include "core/rds/action/action.h"
#include "core/rds/clusters/db_cluster.h"

namespace sixfold::rds {

/// Returns the shape DBCluster.
Json ClusterShape(const Account& account, const DbCluster& cluster);
/// Returns the result of an action that changes a cluster. `status` replaces the cluster's own.
Json ClusterResult(const Account& account, const DbCluster& cluster, const char* status = nullptr);

/// Returns the shape DBInstance for an element of the cluster's instances.
Json InstanceShape(const Call& call, const DbCluster& cluster, const Json& instance);

/// Returns the shape DBClusterEndpoint for a cluster, reader or custom endpoint.
Json EndpointShape(const Account& account, const DbCluster& cluster, const Json& endpoint);

}  // namespace sixfold::rds
