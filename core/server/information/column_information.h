// How the tables of information_schema write types and expressions.
#pragma once

#include <string>
#include <string_view>

#include "core/server/virtual_table_registry.h"

namespace sixfold::server {

/// An expression of a definition, written like the inside of a string.
std::string ExpressionText(std::string_view expression);

/// CHARACTER_MAXIMUM_LENGTH to COLLATION_NAME, as COLUMNS and PARAMETERS have them.
void FillTypeColumns(const types::DataType& type, VirtualRow& row);

}  // namespace sixfold::server
