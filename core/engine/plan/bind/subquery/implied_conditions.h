// Derives conditions from the subqueries of WHERE that allow index lookups on the outer table.
//
//   ... FROM a WHERE EXISTS (SELECT ... FROM b WHERE b.k = a.k AND b.v > a.v AND b.w = 1)
//
// This implies a.k IN (SELECT b.k FROM b WHERE b.w = 1), which is uncorrelated. If b is small and a
// is large, the optimizer looks up these values in an index of a. The original condition is still
// evaluated for the rows that are found. No join is added that could duplicate a row, so this works
// for UPDATE and DELETE as well as SELECT. Similarly, (x, y) IN (...) implies one condition for x
// and one for y.
#pragma once

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class NameResolver;
class RebindBudget;
class SubqueryBinder;

class ImpliedConditions {
 public:
  ImpliedConditions(BindState& state, NameResolver& names, SubqueryBinder& subqueries,
                    RebindBudget& rebinds);

  /// Adds the conditions that follow from the WHERE conjunct `condition` to QueryBlock::implied.
  /// `bound` is the bound form of `condition`.
  void AddImplied(const sql::Expression& condition, Expression* bound, Scope* scope);
  /// Removes the correlated conditions, and appends the inner side of each correlated equality to
  /// the select list, after the items of IN. Returns false if other outer references remain.
  bool SelectOuterKeys(QueryBlock* block, BoundQuery* query);

  /// Returns true if AddImplied() is binding `query`, whose block then needs SelectOuterKeys().
  bool IsSelectingKeysOf(const sql::QueryExpression* query) const {
    return query != nullptr && query == keys_query_;
  }

 private:
  /// Adds the implied condition `operand` IN (SELECT column FROM query) to `block`.
  void AddImpliedIn(const Expression& operand, const BoundQuery& query, uint32_t column,
                    QueryBlock* block);

  BindState& state_;
  NameResolver& names_;
  SubqueryBinder& subqueries_;
  RebindBudget& rebinds_;

  /// The subquery that is being bound again for SelectOuterKeys().
  const sql::QueryExpression* keys_query_ = nullptr;
};

}  // namespace sixfold::plan
