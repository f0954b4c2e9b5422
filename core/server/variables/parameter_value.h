// Parses and validates parameters: values of system variables that are set in the cluster's
// configuration file. A value is written as it would be in my.cnf.
#pragma once

#include <string>
#include <string_view>

#include "core/base/status.h"
#include "core/server/variables/variable_def.h"

namespace sixfold::server {

/// A system variable and its parsed value.
struct ParameterValue {
  VariableIndex index = kNoVariable;
  VariableValue value;
};

/// Parses `text` as a value of the variable `name`. Examples are "0.5", "64M", "ON" or "true", the
/// name of an enumeration value, and "a=on,b=off" (other flags keep their defaults). Returns
/// InvalidArgument if the variable is unknown, cannot be set as a parameter, or does not accept the
/// value. The message names the variable and gives the reason or the allowed values.
StatusOr<ParameterValue> ParseParameter(std::string_view name, std::string_view text);

/// Returns a description of the values that the variable accepts, such as "ON or OFF".
std::string AllowedValues(const VariableDef& def);
/// Returns true if the variable can be set as a parameter. This excludes session-only variables and
/// those whose value is determined by the cluster, the build or the host.
bool IsParameter(const VariableDef& def);

}  // namespace sixfold::server
