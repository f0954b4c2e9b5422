// Tells which global system variables change the server's behaviour. The other variables are
// validated, stored and shown for compatibility with MySQL, and setting one produces a warning.
//
// A variable is assumed to have no effect until it is listed in variable_effects.cc and in
// docs/reference/variables.md. A test compares the two lists.
#pragma once

#include <optional>
#include <string>

#include "core/server/variables/variable_def.h"

namespace sixfold::server {

/// Returns true if the server acts on the variable. A renamed variable is known by its new name.
bool HasEffect(const VariableDef& def);

/// Returns the warning for setting the global variable to `value`, or nothing if that has an
/// effect.
std::optional<std::string> NoEffectWarning(const VariableDef& def, const VariableValue& value);

/// Returns the reason for refusing `value`, if it asks for contents that the binary log never has.
/// Tools such as pt-table-checksum give wrong results if such a setting is accepted and ignored.
std::optional<std::string> UnsupportedBinlogSetting(const VariableDef& def,
                                                    const VariableValue& value);

/// Returns true if a change of the parameter takes effect only when the instance restarts.
bool NeedsRestart(const VariableDef& def);

}  // namespace sixfold::server
