// Checks changes to the parameter lower_case_table_names, which a cluster takes from its
// `parameters` or its cluster parameter group when it is created, and keeps from then on.
//
// The value in effect is stored in the volume, so a restored, cloned or migrated cluster can have
// the value 1 without the parameter. Only its instances know that. These functions compare
// configurations, for the cases in which no instance of the cluster can be asked.
#pragma once

#include <optional>
#include <string>

#include "core/control/store/resources/parameter_group.h"

namespace sixfold::control {

inline constexpr char kLowerCaseParameter[] = "lower_case_table_names";

/// Returns the value of the parameter in `parameters`, or nothing if it is not set.
std::optional<std::string> LowerCaseValueIn(const TextMap& parameters);
/// Returns the value that the cluster's `parameters` or else its group set. A group that cannot be
/// read sets nothing.
std::optional<std::string> ConfiguredLowerCase(const ResourceStore& store,
                                               const ClusterConfig& cluster);

/// Returns InvalidArgument if the value is neither 0 nor 1, or if an instance sets the parameter.
Status CheckLowerCaseParameter(const ClusterConfig& cluster);
/// Returns InvalidArgument if the two configurations select different values.
Status CheckLowerCaseIsKept(const ResourceStore& store, const ClusterConfig& before,
                            const ClusterConfig& after);
/// Returns InvalidArgument if `after` sets the parameter in an instance parameter group, or selects
/// another value than `before` for a group that has `users`.
Status CheckLowerCaseInGroup(const ParameterGroupId& id, const TextMap& before,
                             const TextMap& after, const std::vector<std::string>& users);

}  // namespace sixfold::control
