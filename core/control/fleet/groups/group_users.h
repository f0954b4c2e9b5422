// Finds and notifies the clusters and instances that follow parameter groups. The functions cover a
// deployment's clusters, as this host has them.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "core/control/store/resources/parameter_group.h"

namespace sixfold::control {

class RuntimeClusters;

struct GroupUsers {
  /// Lists clusters by ID, and instances as "<cluster>/<instance>".
  std::map<ParameterGroupId, std::vector<std::string>> by_group;
  Status problem;  // Set if the configuration of a cluster could not be read.
};

/// Returns the users of all groups, whether they are running or not.
GroupUsers FindGroupUsers(const RuntimeClusters& clusters);

/// Has each running cluster deliver its parameters to its instances. `done` runs when all have done
/// so or have been stopped.
void DeliverParametersToAll(const RuntimeClusters& clusters, std::function<void()> done);

}  // namespace sixfold::control
