// Functions that describe columns, types and expressions for the tables of information_schema.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/engine/exec/result_sink.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {

/// Returns `expression` with its single quotes and backslashes escaped by a backslash, as
/// information_schema shows expressions.
std::string ExpressionText(std::string_view expression);

/// Returns the result columns of the view, or no columns if the view cannot be planned. If the
/// cause is ER_VIEW_INVALID (1356), adds it to the session as a warning. Rethrows errors for which
/// IsStatementError() is false.
std::vector<plan::ResultColumn> ViewColumns(Session& session, const catalog::ViewDef& view);

/// Appends the columns CHARACTER_MAXIMUM_LENGTH through COLLATION_NAME for `type`, as they appear
/// in COLUMNS, ROUTINES and PARAMETERS.
void FillTypeColumns(const types::DataType& type, VirtualRow& row);

}  // namespace sixfold::server
