// Translates the options that the actions which create, restore and modify a cluster have in common
// into the configuration keys of the native API.
#pragma once

#include <string_view>
#include <vector>

#include "core/rds/action/action.h"
#include "core/rds/clusters/db_cluster.h"
#include "core/rds/groups/group_resources.h"

namespace sixfold::rds {

/// Returns the names of the common options, followed by `others`.
std::vector<std::string_view> ClusterOptionsAnd(std::vector<std::string_view> others);

/// Validates the common options of a request, and returns the member `config` of a native request.
/// `cluster` is the cluster that is modified, or the one from which a new cluster inherits.
Json ParseClusterOptions(const Call& call, const DbCluster& cluster);

/// Returns a `PreferredMaintenanceWindow` in its canonical form. Throws InvalidParameterValue.
std::string CheckedMaintenanceWindow(const std::string& text);

/// Returns the value of the configuration key `parameter_group` for the group with this name, which
/// is null for the default group. Throws if there is no such group.
Json ParameterGroupValue(const Call& call, GroupType type, const std::string& name);

}  // namespace sixfold::rds
