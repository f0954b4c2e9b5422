// Finds the expressions of a table whose values can differ between sessions. A stored value of such
// an expression is right for the session that wrote it, so no other session can check or repair it.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/engine/catalog/definitions.h"

namespace sixfold::catalog {

/// Returns true if `expression` reads a TIMESTAMP column of `table`, or calls a function that uses
/// time_zone or lc_time_names.
bool DependsOnSession(const TableDef& table, std::string_view expression);

/// Returns the ordinals of the generated columns that have such an expression or the type
/// TIMESTAMP. Partitioning expressions are left out, because they may not depend on the session.
std::vector<uint32_t> SessionDependentColumns(const TableDef& table);

}  // namespace sixfold::catalog
