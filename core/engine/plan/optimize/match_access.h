// Plans access through a FULLTEXT index for a MATCH ... AGAINST condition.
#pragma once

#include <vector>

#include "core/engine/plan/optimize/access_choice.h"

namespace sixfold::plan {

/// Replaces `*choice` with a full-text search if one of `conjuncts` allows it. As in MySQL, the
/// search is preferred to everything but a single-row lookup, regardless of cost.
void ConsiderMatch(const TableRef& table, const std::vector<Conjunct>& conjuncts,
                   AccessChoice* choice);

/// Returns true if the MATCH call specifies IN BOOLEAN MODE.
bool IsBooleanSearch(const FunctionCall& match);

}  // namespace sixfold::plan
