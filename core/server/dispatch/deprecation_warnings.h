// Warnings about what MySQL takes but means to give up: syntax, and values of variables.
#pragma once

namespace sixfold::sql {
struct Statement;
}

namespace sixfold::server {

struct ConstantValue;
struct VariableDef;
struct VariableValue;
class Session;

/// What the parser found; once for a prepared statement.
void WarnOfSyntax(Session& session, const sql::Statement& tree);

/// SET gives `def` the value made of `given`.
void WarnOfValue(Session& session, const VariableDef& def, const ConstantValue& given,
                 const VariableValue& value);

}  // namespace sixfold::server
