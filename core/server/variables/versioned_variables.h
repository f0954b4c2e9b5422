// Applies the differences between engine versions to system variables. AllVariables() has the
// variables of all versions, with the defaults of the oldest. The variable sixfold_engine_version
// holds the version of the process, and so a session keeps the version of its login.
#pragma once

#include <string_view>

#include "core/base/versions/engine_version.h"
#include "core/server/variables/variable_def.h"

namespace sixfold::server {

class GlobalVariables;
class Parameters;

EngineVersion EngineVersionOf(const GlobalVariables& globals);

/// Returns true if clients of this version can see the variable.
bool IsVariableIn(EngineVersion version, const VariableDef& def);
/// Works like FindVariable(), but returns kNoVariable for a variable that the version lacks.
VariableIndex FindVariableIn(EngineVersion version, std::string_view name);
VariableValue VariableDefaultIn(EngineVersion version, const VariableDef& def);

/// Sets sixfold_engine_version, and gives every variable that is neither a parameter nor persisted
/// its default in that version.
void ApplyEngineVersion(EngineVersion version, Parameters& parameters);

}  // namespace sixfold::server
