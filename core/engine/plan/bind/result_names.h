// Determines the names and origins of result columns, as they are reported to clients.
//
// A table column has the name that the query uses, in the same letter case. A column of a view or
// derived table that MySQL merges has the name from that definition. This also applies to the
// tables of information_schema, which are views in MySQL.
#pragma once

#include <string_view>

#include "core/engine/plan/bind/state/scope.h"

namespace sixfold::plan {

/// Returns the name of a select item: its alias, its column name or its source text.
std::string_view ItemName(const sql::SelectItem& item);
/// Returns true if the expression depends on user variables or parameters, so that its length and
/// scale are not known in advance. See OutputColumn::has_unknown_size.
bool HasUnknownSize(Expression* expression);
/// Returns the result column metadata that MySQL reports for `expression`.
ResultColumn ColumnInfo(const Expression& expression);
/// Records in `info` that the result column comes from `column` of a table, view or derived table.
void SetColumnOrigin(const FromColumn& column, ResultColumn* info);
/// Clears everything but the type. ANY_VALUE(column) needs this, because it is bound as the column
/// but reported to clients as a function.
void ClearColumnOrigin(ResultColumn* info);
/// Adjusts the result metadata of a SELECT with window functions to match what MySQL reports.
void DescribeWindowedColumns(const Scope& scope, BoundQuery* query);

}  // namespace sixfold::plan
