#include "core/engine/plan/expression/subquery.h"

#include "core/engine/plan/query/block.h"

namespace sixfold::plan {

bool SubqueryExpr::IsConstant() const {
  if (!query_->outer_references.empty() || query_->HasSideEffects()) return false;
  if (!query_->variables.empty()) return false;
  for (const Expression* item : left_) {
    if (!item->IsConstant()) return false;
  }
  return true;
}

bool SubqueryExpr::RunsForEachRow() const {
  if (query_->volatile_result) return true;
  return query_->HasSideEffects() && (!query_->outer_references.empty() || IsSingleExpression());
}

bool SubqueryExpr::is_row() const {
  return kind_ == SubqueryKind::kScalar && !is_part_ && query_->columns.size() > 1;
}

bool SubqueryExpr::IsSingleExpression() const {
  if (query_->blocks.size() != 1) return false;
  const QueryBlock& block = query_->blocks.front();
  return block.tables.empty() && block.conditions.empty() && block.having.empty() &&
         block.limit == nullptr && !block.grouped && block.windows.empty();
}

types::Value SubqueryExpr::Eval(EvalContext& context) const {
  if (context.execution == nullptr) return types::Value::Null();
  return context.execution->subqueries().Eval(*this, context);
}

}  // namespace sixfold::plan
