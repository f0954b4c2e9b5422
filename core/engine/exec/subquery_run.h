// Executes the subqueries in expressions.
//
// An uncorrelated subquery runs once per execution, and its result is cached. A correlated subquery
// runs for each outer row, but a bounded cache stores its results by the values of the outer
// columns that it uses.
//
// IN builds a hash table of the subquery's rows if both sides can be compared as one type. If there
// are few outer rows and a suitable index, it uses index lookups instead (see subquery_lookups.h).
#pragma once

#include <vector>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/subquery.h"

namespace sixfold::exec {

/// Returns the shared subquery runner. It is stateless; results are cached in the Execution.
plan::SubqueryRunner& Subqueries();

/// Returns the values of a single-column IN subquery, and sets `*type` to the type in which they
/// are stored.
std::vector<types::Value> InValues(const SubqueryExpr& node, EvalContext& context,
                                   types::DataType* type);

}  // namespace sixfold::exec
