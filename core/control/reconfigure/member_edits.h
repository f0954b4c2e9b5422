// Translates the addition or removal of an instance or an endpoint into the edits of the
// configuration file that it needs, and supplies the defaults that depend on the cluster.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/reconfigure/config_file.h"

namespace sixfold::control {

/// Returns an unused "host:port" for a new endpoint of a cluster.
using NewAddress = std::function<StatusOr<std::string>(const ClusterConfig& cluster)>;

/// Returns the name of the endpoint that is created together with an instance.
std::string InstanceEndpointName(const std::string& instance);
/// Returns the first endpoint of type `cluster` that has a TCP address, or null.
const EndpointConfig* WriterEndpointOf(const ClusterConfig& cluster);

/// Returns the edit that adds an endpoint. Without the key `listen`, the endpoint gets a new
/// address and, unless it has its own, the allow-list of the writer's endpoint.
StatusOr<ConfigEdit> AddEndpointEdit(const ClusterConfig& cluster, const std::string& name,
                                     ConfigEdit::Values values, const NewAddress& new_address);
/// Returns the AZ in which a host stands, or an empty string if the configuration does not say.
std::string AzOfHost(const ClusterConfig& cluster, const std::string& host);

/// Returns the edits that add an instance. Without the key `az`, it is placed in the AZ of its
/// host, or else in the AZ with the fewest instances. The value `true` for the key `endpoint` adds
/// its instance endpoint too.
StatusOr<ConfigEdits> AddInstanceEdits(const ClusterConfig& cluster, const std::string& id,
                                       ConfigEdit::Values values, const NewAddress& new_address);
/// Returns the edits that remove an instance, its instance endpoints and all references to it. A
/// custom endpoint that loses its only member routes to all instances, as in Aurora.
ConfigEdits RemoveInstanceEdits(const ClusterConfig& cluster, const std::string& id);
/// Does the same for several instances.
ConfigEdits RemoveInstancesEdits(const ClusterConfig& cluster, const std::vector<std::string>& ids);

}  // namespace sixfold::control
