// What a variable's value must be beyond its type: a known character set, time zone, locale, engine
// …
#pragma once

#include "core/server/variables/variable_def.h"

namespace sixfold::server {

class Session;

/// Throws MySQL's error for a value that cannot be; brings others into the form they are shown in.
void CheckVariable(VariableIndex index, VariableValue* value);
/// Throws 1621 for variables that a session has but cannot change, 1227 for those that take a
/// privilege.
void RequireSessionSettable(Session& session, const VariableDef& def);
/// Whether SET … = DEFAULT has a meaning.
bool HasDefault(const VariableDef& def);

}  // namespace sixfold::server
