// Values of system variables as the cluster's YAML gives them: texts, written as in a my.cnf.
#pragma once

#include <string>
#include <string_view>

#include "core/base/status.h"
#include "core/server/variables/variable_def.h"

namespace sixfold::server {

struct ParameterValue {
  VariableIndex index = kNoVariable;
  VariableValue value;
};

/// "0.5", "64M", "ON" or "true", a name of an enum, "a=on,b=off" (others as by default). An error
/// names the variable and what it may be, or why it is none that can be set for an instance.
StatusOr<ParameterValue> ParseParameter(std::string_view name, std::string_view text);

/// What it may be, in words.
std::string AllowedValues(const VariableDef& def);
/// False: the cluster decides it, or it is a session's only.
bool IsParameter(const VariableDef& def);

}  // namespace sixfold::server
