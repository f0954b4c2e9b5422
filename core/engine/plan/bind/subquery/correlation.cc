#include "core/engine/plan/bind/subquery/correlation.h"

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/types/compare_values.h"

namespace sixfold::plan {
namespace {

/// Returns true if the expression reads at least one column and all its columns belong to enclosing
/// blocks (if `outer` is true) or to its own block. Subqueries and aggregates are not allowed.
bool ReadsOnly(Expression* expression, bool outer) {
  bool any = false, other = false;
  WalkExpression(expression, [&](Expression* e) {
    other =
        other || dynamic_cast<SubqueryExpr*>(e) != nullptr || dynamic_cast<SlotExpr*>(e) != nullptr;
    const auto* column = dynamic_cast<const ColumnExpr*>(e);
    if (column == nullptr) return;
    any = true;
    other = other || (column->depth() > 0) != outer;
  });
  return any && !other;
}

}  // namespace

bool HasPlainSelect(const sql::QueryExpression& query) {
  const auto* select = sql::TryAs<sql::QuerySpecification>(query.body);
  return select != nullptr && select->from != nullptr && query.with.empty() && !query.has_limit &&
         query.locking.empty() && select->group_by.empty() && select->having == nullptr &&
         select->windows.empty() && !select->sql_calc_found_rows;
}

bool MatchCorrelationKey(Expression* condition, Expression** inner, Expression** outer) {
  if (!IsCallOf(condition, "=")) return false;
  const auto args = static_cast<FunctionCall*>(condition)->args();
  *inner = args[0];
  *outer = args[1];
  if (!ReadsOnly(*inner, false)) std::swap(*inner, *outer);
  return ReadsOnly(*inner, false) && ReadsOnly(*outer, true) &&
         HashComparable((*inner)->type(), (*outer)->type());
}

}  // namespace sixfold::plan
