// Builds the lists `instances` and `endpoints` of a new cluster.
//
// A list in the overrides replaces the inherited one. An instance may omit `az`, and `endpoint:
// true` gives it an instance endpoint. Every endpoint gets a new address. The readers of auto
// scaling are not inherited, and if the instances are replaced, neither are the endpoints that may
// name them. An endpoint whose name begins with the source's ID is renamed after the new one.
#pragma once

#include <string>

#include "core/base/status.h"
#include "core/control/fleet/lifecycle/cluster_definition.h"
#include "core/control/store/spec/cluster_spec.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {

/// Returns true for the keys of a patch that DefineMembers() applies.
bool IsMemberKey(const std::string& key);

/// Sets both lists in `spec`, and also `first_port` on several hosts.
Status DefineMembers(ClusterSpec& spec, const std::string& id, const DefinedCluster& source,
                     const ClusterOverrides& overrides, const AssignEndpoints& assign);

}  // namespace sixfold::control
