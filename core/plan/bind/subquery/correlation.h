// How a correlated subquery hangs on the rows around it.
#pragma once

#include "core/plan/expression/expression.h"
#include "core/sql/ast/select.h"

namespace sixfold::plan {

/// One SELECT with tables, and without clauses that limit, lock or group its rows.
bool HasPlainSelect(const sql::QueryExpression& query);

/// The condition as inner = outer, where `inner` reads the subquery's own rows alone, `outer` only
/// those around it, and both compare as values of one type. False: it is none of that kind.
bool TakeKey(Expression* condition, Expression** inner, Expression** outer);

}  // namespace sixfold::plan
