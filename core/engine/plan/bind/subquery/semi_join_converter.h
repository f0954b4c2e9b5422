// Converts EXISTS and IN to joins. A correlated subquery over one table that is a conjunct of WHERE
// becomes a semijoin with that table, and NOT EXISTS becomes an antijoin. The optimizer can then
// choose between an index and a hash table, instead of reading the table for each outer row.
//
// The following are not converted: NOT IN, because any NULL affects its result; subqueries with
// grouping, LIMIT or locking clauses; and uncorrelated subqueries, which run only once anyway.
#pragma once

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class ConditionBinder;
class ExpressionBinder;
class FromBinder;
class SubqueryBinder;

/// Returns the subquery of an EXISTS, NOT EXISTS or IN condition if its syntax allows a conversion
/// to a join, and otherwise null.
const sql::QueryExpression* JoinCandidate(const sql::Expression& condition);

class SemiJoinConverter {
 public:
  SemiJoinConverter(BindState& state, ExpressionBinder& expressions, ConditionBinder& conditions,
                    SubqueryBinder& subqueries, FromBinder& from);

  /// Converts `condition`, whose bound form is `bound`, to a join if possible. Returns true if it
  /// did, in which case the caller drops the condition.
  bool TryConvertToSemiJoin(const sql::Expression& condition, Expression* bound, Scope* scope);

 private:
  void AddSemiJoin(const sql::QuerySpecification& select, const sql::Expression* operand,
                   JoinKind kind, Scope* scope);

  BindState& state_;
  ExpressionBinder& expressions_;
  ConditionBinder& conditions_;
  SubqueryBinder& subqueries_;
  FromBinder& from_;
};

}  // namespace sixfold::plan
