// Binds the conditions of WHERE, ON and HAVING as lists of conjuncts.
#pragma once

#include <vector>

#include "core/engine/plan/bind/state/bind_state.h"
#include "core/engine/plan/bind/subquery/semi_join_converter.h"

namespace sixfold::plan {

class CallBuilder;
class ExpressionBinder;
class FromBinder;
class SubqueryBinder;

class ConditionBinder {
 public:
  ConditionBinder(BindState& state, CallBuilder& calls, ExpressionBinder& expressions,
                  SubqueryBinder& subqueries, FromBinder& from);
  ConditionBinder(const ConditionBinder&) = delete;

  /// Binds a condition, splits it at AND and appends the conjuncts to `out`. A conjunct that is
  /// converted to a semijoin is not appended.
  void BindConjuncts(const sql::Expression& expression, Scope* scope, Clause clause,
                     std::vector<Expression*>* out);

 private:
  BindState& state_;
  CallBuilder& calls_;
  ExpressionBinder& expressions_;
  SubqueryBinder& subqueries_;

  SemiJoinConverter semi_join_converter_;
  /// True while BindConjuncts() is splitting an AND.
  bool within_and_ = false;
};

}  // namespace sixfold::plan
