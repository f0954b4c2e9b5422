// Analyzes how a correlated subquery depends on the rows of its enclosing queries.
#pragma once

#include "core/engine/plan/expression/expression.h"
#include "core/engine/sql/ast/select.h"

namespace sixfold::plan {

/// Returns true if `query` is one SELECT with a FROM clause and without WITH, GROUP BY, HAVING,
/// WINDOW, LIMIT, locking clauses or SQL_CALC_FOUND_ROWS.
bool HasPlainSelect(const sql::QueryExpression& query);

/// Returns true if `condition` has the form inner = outer, in either order, and stores the two
/// sides. The inner side must read only the subquery's own rows, the outer side must read only
/// those of enclosing queries, and both must be comparable through a hash table.
bool MatchCorrelationKey(Expression* condition, Expression** inner, Expression** outer);

}  // namespace sixfold::plan
