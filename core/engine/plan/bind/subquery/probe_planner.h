// Evaluates IN for a few outer rows by looking up each value instead of reading the whole subquery.
//
//   a.k IN (SELECT b.k FROM b WHERE b.w = 1)
//
// The subquery is bound a second time with the additional condition b.k <=> a.k. This plan, the
// probe, is retained if an index makes it much cheaper. The number of outer rows is not known in
// advance, so execution starts with probes and switches to the full result once they have cost as
// much. A correlated subquery has no result that all rows can share, so it always uses probes.
#pragma once

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class CallBuilder;
class OptimizerContext;
class RebindBudget;
class SubqueryBinder;
class SubqueryExpr;

class ProbePlanner {
 public:
  ProbePlanner(BindState& state, OptimizerContext& optimizer, CallBuilder& calls,
               SubqueryBinder& subqueries, RebindBudget& rebinds);

  /// Gives the IN subquery `node` a second plan that looks up one set of operands (see
  /// SubqueryProbe), if that is much cheaper than reading the whole subquery.
  void AddProbe(const sql::QueryExpression& query, SubqueryExpr* node);

 private:
  BindState& state_;
  OptimizerContext& optimizer_;
  CallBuilder& calls_;
  SubqueryBinder& subqueries_;
  RebindBudget& rebinds_;
};

}  // namespace sixfold::plan
