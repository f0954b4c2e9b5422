#include "core/engine/plan/bind/expression/condition_binder.h"

#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/bind/call/numeric_operands.h"
#include "core/engine/plan/bind/expression/expression_binder.h"
#include "core/engine/plan/bind/subquery/semi_join_converter.h"
#include "core/engine/plan/bind/subquery/subquery_binder.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"

namespace sixfold::plan {

ConditionBinder::ConditionBinder(BindState& state, CallBuilder& calls,
                                 ExpressionBinder& expressions, SubqueryBinder& subqueries,
                                 FromBinder& from)
    : state_(state),
      calls_(calls),
      expressions_(expressions),
      subqueries_(subqueries),
      semi_join_converter_(state, expressions, *this, subqueries, from) {}

void ConditionBinder::BindConjuncts(const sql::Expression& expression, Scope* scope, Clause clause,
                                    std::vector<Expression*>* out) {
  if (const auto* logical = sql::TryAs<sql::Logical>(&expression);
      logical != nullptr && logical->is_and) {
    const bool outer = std::exchange(within_and_, true);
    for (const sql::Expression* operand : logical->operands)
      BindConjuncts(*operand, scope, clause, out);
    within_and_ = outer;
    return;
  }
  const bool alone = !std::exchange(within_and_, false);
  const auto* test = clause == Clause::kWhere ? sql::TryAs<sql::IsTest>(&expression) : nullptr;
  const WhereTest outer_test = expressions_.operators().ExchangeWhereTest({test, alone});
  subqueries_.set_join_candidate(state_.position.semi_joins == nullptr ? nullptr
                                                                       : JoinCandidate(expression));
  Expression* bound = calls_.HexToNumber(Scalar(expressions_.BindIn(expression, scope, clause)));
  expressions_.operators().ExchangeWhereTest(outer_test);
  within_and_ = !alone;
  if (auto* subquery = dynamic_cast<SubqueryExpr*>(bound)) subquery->set_filters();
  if (out == &scope->block->conditions)
    subqueries_.implied_conditions().AddImplied(expression, bound, scope);
  if (semi_join_converter_.TryConvertToSemiJoin(expression, bound, scope)) return;
  std::vector<Expression*> pending{bound};
  while (!pending.empty()) {  // Split the AND calls that row comparisons were expanded to.
    Expression* next = pending.back();
    pending.pop_back();
    if (IsCallOf(next, "and")) {
      const auto args = static_cast<FunctionCall*>(next)->args();
      pending.insert(pending.end(), args.rbegin(), args.rend());
      continue;
    }
    out->push_back(calls_.CacheConstant(AsCondition(calls_, next)));
  }
}

}  // namespace sixfold::plan
