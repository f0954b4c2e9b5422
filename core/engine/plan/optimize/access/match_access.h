// Plans access through a FULLTEXT index for a MATCH ... AGAINST condition.
#pragma once

#include <vector>

#include "core/engine/plan/optimize/access/access_choice.h"

namespace sixfold::plan {

/// Returns a search of a FULLTEXT index if one of `conditions` requires a MATCH on `table`.
std::optional<AccessChoice> AccessByMatch(const TableRef& table,
                                          std::span<Expression* const> conditions,
                                          double table_rows);

/// Returns true if the MATCH call specifies IN BOOLEAN MODE.
bool IsBooleanSearch(const FunctionCall& match);

}  // namespace sixfold::plan
