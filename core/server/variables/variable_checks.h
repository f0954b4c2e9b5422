// Validates the value of a system variable beyond its type and range. For example, a character
// set, time zone, locale or storage engine must exist.
#pragma once

#include "core/server/variables/variable_def.h"

namespace sixfold::server {

class Session;

/// Validates `value` and converts it to its canonical spelling. Throws the SqlError that MySQL uses
/// for an invalid value of this variable.
void CheckVariable(VariableIndex index, VariableValue* value);
/// Throws ER_VARIABLE_IS_READONLY (1621) if the session value of the variable is read-only, or
/// ER_SPECIFIC_ACCESS_DENIED_ERROR (1227) if setting it requires a privilege that the session
/// lacks.
void RequireSessionSettable(Session& session, const VariableDef& def);
/// Returns true if the variable can be set to DEFAULT.
bool HasDefault(const VariableDef& def);

}  // namespace sixfold::server
