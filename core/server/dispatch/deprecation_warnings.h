// Raises MySQL's warnings about deprecated syntax and deprecated values of system variables.
#pragma once

namespace sixfold::sql {
struct Statement;
}

namespace sixfold::server {

struct ConstantValue;
struct VariableDef;
struct VariableValue;
class Session;

/// Adds the parser's warnings to the session's diagnostics area. For a prepared statement, call it
/// once when the statement is prepared.
void WarnAboutSyntax(Session& session, const sql::Statement& tree);

/// Adds a warning if SET assigns a deprecated value to the variable `def`. `given` is the value as
/// written, and `value` is the result of converting it.
void WarnAboutDeprecatedValue(Session& session, const VariableDef& def, const ConstantValue& given,
                              const VariableValue& value);

}  // namespace sixfold::server
