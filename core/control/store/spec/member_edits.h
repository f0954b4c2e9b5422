// Adds, changes and removes the instances and endpoints of a spec, and supplies the defaults that
// depend on the cluster. In each function, `cluster` is the meaning of the spec before the edit,
// and `values` maps keys of the entry to their values.
#pragma once

#include <functional>
#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/cluster_spec.h"

namespace sixfold::control {

/// Returns an unused "host:port" for a new endpoint of a cluster.
using NewAddress = std::function<StatusOr<std::string>(const ClusterConfig& cluster)>;

/// Returns the name of the endpoint that is created together with an instance.
std::string InstanceEndpointName(const std::string& instance);

/// Returns the first endpoint of type `cluster` that has a TCP address, or null.
const EndpointConfig* WriterEndpointOf(const ClusterConfig& cluster);

/// Returns the AZ in which a host stands, or an empty string if the configuration does not say.
std::string AzOfHost(const ClusterConfig& cluster, const std::string& host);

/// Adds an endpoint. Without the key `listen`, it gets a new address and, unless it has its own,
/// the allow-list of the writer's endpoint.
Status AddEndpointTo(ClusterSpec& spec, const ClusterConfig& cluster, const std::string& name,
                     SpecValue values, const NewAddress& new_address);

/// Adds an instance. Without the key `az`, it is placed in the AZ of its host, or else in the AZ
/// with the fewest instances. If the key `endpoint` is true or an address, it gets an endpoint.
Status AddInstanceTo(ClusterSpec& spec, const ClusterConfig& cluster, const std::string& id,
                     SpecValue values, const NewAddress& new_address);

/// Applies a merge patch to an entry of `list`, which is "instances" or "endpoints". Returns
/// NotFound if there is none.
Status PatchMember(ClusterSpec& spec, const ClusterConfig& cluster, const std::string& list,
                   const std::string& name, const SpecValue& values);

/// Removes an instance. If endpoints name it, returns InvalidArgument unless `cascade` is set. That
/// removes its instance endpoints, and a custom endpoint that loses its only member then routes to
/// all instances, as in Aurora.
Status RemoveInstanceFrom(ClusterSpec& spec, const ClusterConfig& cluster, const std::string& id,
                          bool cascade);

}  // namespace sixfold::control
