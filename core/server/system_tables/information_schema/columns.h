// What the tables of information_schema say of columns, types and expressions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/exec/result_sink.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {

/// An expression of a definition, written like the inside of a string.
std::string ExpressionText(std::string_view expression);

/// What SELECT * FROM the view gives; nothing, and a warning, for a view that is broken.
std::vector<plan::ResultColumn> ViewColumns(Session& session, const catalog::ViewDef& view);

/// CHARACTER_MAXIMUM_LENGTH to COLLATION_NAME, as COLUMNS and PARAMETERS have them.
void FillTypeColumns(const types::DataType& type, VirtualRow& row);

}  // namespace sixfold::server
