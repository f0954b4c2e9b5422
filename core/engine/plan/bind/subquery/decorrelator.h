// Decorrelates a subquery, so that one execution computes its result for all outer rows.
//
//   (SELECT 0.2 * AVG(b.n) FROM b WHERE b.k = a.k)
//
// This subquery reads b again for each value of a.k. If every outer reference is in such an
// equality, the subquery is bound a second time without the equalities, and is grouped by their
// inner sides. One execution then yields the result for every a.k, and the executor switches to
// that plan once it is cheaper. An outer value that has no group gets the result for no rows.
#pragma once

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class RebindBudget;
class SubqueryBinder;
class SubqueryExpr;
struct SubqueryBatch;

class Decorrelator {
 public:
  Decorrelator(BindState& state, SubqueryBinder& subqueries, RebindBudget& rebinds);

  /// Gives the correlated subquery `node` a second plan, if possible, that computes its results for
  /// all outer rows at once (see SubqueryBatch).
  void AddBatch(const sql::QueryExpression& query, SubqueryExpr* node);
  /// Removes the correlated equalities from the block's conditions and groups by their inner sides.
  /// Returns false if there are no such equalities, or if other outer references remain.
  bool GroupByOuterKeys(QueryBlock* block, BoundQuery* query);

  /// Returns true if AddBatch() is binding `query`, whose block then needs GroupByOuterKeys().
  bool IsDecorrelating(const sql::QueryExpression* query) const {
    return batch_ != nullptr && query == batch_query_;
  }

 private:
  BindState& state_;
  SubqueryBinder& subqueries_;
  RebindBudget& rebinds_;

  /// The decorrelated plan that AddBatch() is building, or null, and the subquery that it is for.
  SubqueryBatch* batch_ = nullptr;
  const sql::QueryExpression* batch_query_ = nullptr;
};

}  // namespace sixfold::plan
