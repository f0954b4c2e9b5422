// GroupChange describes a change of one parameter group, and applies it to the group's record.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/control/cluster/reconfigure/config_change.h"
#include "core/control/store/resources/parameter_group.h"

namespace sixfold::control {

struct GroupChange {
  /// Maps names to their new values. A name without a value is removed.
  using Values = std::map<std::string, std::optional<std::string>>;

  std::optional<std::string> description;
  bool reset_all = false;  // Removes all parameters before `parameters` is applied.
  Values parameters;       // The names are in lowercase.
  TextMap apply_methods;   // For the parameters that are set.
  Values tags;

  /// Returns InvalidArgument if a text is too long.
  Status CheckSizes() const;
  /// Returns the parameters that are set rather than removed.
  TextMap NewValues() const;
  /// Changes `group`, and returns the parameters whose values differ afterward.
  std::vector<ParameterChange> ApplyTo(ParameterGroup& group) const;
};

/// Returns InvalidArgument unless `name` may be given to a new group.
Status CheckNewGroupName(const std::string& name);

}  // namespace sixfold::control
