// Finds clusters and instances by the names that AWS clients use: an identifier in any letter case,
// an ARN or a resource ID. The results are the descriptions of GET /v1/clusters.
//
// RDS requires the identifiers of instances to be unique across clusters, but the native API does
// not. An identifier that several instances share is therefore refused as ambiguous.
//
// An identifier equals the native ID, unless an annotation replaces it. Results and ARNs contain
// identifiers, and native requests contain IDs.
#pragma once

#include <string>
#include <vector>

#include "core/rds/action/arn.h"
#include "core/rds/backend/control_client.h"

namespace sixfold::rds {

struct InstanceInCluster {
  Json cluster;
  Json instance;  // An element of the cluster's `instances`.
};

/// Returns the `DBClusterIdentifier` of a cluster.
std::string ClusterIdentifier(const Json& cluster);
/// Returns the `DBInstanceIdentifier` of an element of a cluster's `instances`.
std::string InstanceIdentifier(const Json& instance);

/// Returns a native ID for a new cluster or instance. It is `identifier`, with a suffix if one of
/// `others`, which are clusters or instances, has that ID under another identifier.
std::string UnusedNativeId(const std::string& identifier, const Json& others);

/// Returns the cluster whose native ID is exactly `id`. Throws kClusterNotFound.
Json ReadCluster(const ControlClient& control, const std::string& id);
/// Returns the cluster with this identifier, ARN or resource ID. Throws kClusterNotFound.
Json FindCluster(const ControlClient& control, const Account& account,
                 const std::string& identifier);

/// Returns all instances with this identifier, ARN or resource ID.
std::vector<InstanceInCluster> FindInstances(const ControlClient& control, const Account& account,
                                             const std::string& identifier);
/// Returns the only such instance. Throws kInstanceNotFound if there is none, and
/// InvalidParameterValue if there are several.
InstanceInCluster FindInstance(const ControlClient& control, const Account& account,
                               const std::string& identifier);

/// Returns the `DbClusterResourceId` of a cluster.
std::string ClusterResourceId(const Json& cluster);
/// Returns the `DbiResourceId` of an instance.
std::string InstanceResourceId(const Json& cluster, const Json& instance);
/// Returns the `DBClusterEndpointResourceIdentifier` of an endpoint.
std::string EndpointResourceId(const Json& cluster, const Json& endpoint);

/// Returns the cluster from which the new clusters of a deployment inherit. It may have been
/// deleted.
Json ReadDefaults(const ControlClient& control, const std::string& owner);

}  // namespace sixfold::rds
