// Accumulators, which compute aggregate functions incrementally.
#pragma once

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::exec {

/// The running state of one aggregate function over one group or window frame.
class Accumulator {
 public:
  virtual ~Accumulator() = default;
  /// Restores the initial state, in which no rows have been added.
  virtual void Reset() = 0;
  /// Adds one row. `args` holds the aggregate's arguments, followed by the sort keys of
  /// GROUP_CONCAT. The values need not outlive the call.
  virtual void Add(const types::Value* args) = 0;
  /// Adds `count` rows that are not NULL and whose arguments sum to `units` / 10^scale. The scale
  /// must be the same in every call. Only COUNT, SUM and AVG without DISTINCT support this.
  virtual void AddTotal(int64_t /*count*/, __int128 /*units*/, int /*scale*/) {
    CHECK(false, "this aggregate cannot be computed from totals");
  }
  /// Reverses an earlier Add() of `args`. Returns false if that cannot be done exactly, in which
  /// case the caller must reset the accumulator.
  virtual bool Remove(const types::Value* /*args*/) { return false; }
  /// Returns the aggregate's value. With no rows, this is NULL for the functions for which MySQL
  /// specifies that. The value's data is allocated in `arena` or owned by the accumulator.
  virtual types::Value Result(Arena* arena) = 0;
};

/// Creates an accumulator for `aggregate` in `arena`. The accumulator handles DISTINCT itself.
Accumulator* NewAccumulator(const Aggregate& aggregate, Execution& execution, Arena* arena);
/// Returns the number of values that Accumulator::Add() reads for `aggregate`.
inline size_t AccumulatorInputs(const Aggregate& aggregate) {
  return aggregate.args.size() + aggregate.order_by.size();
}
/// Evaluates the inputs of `aggregate` for the current row. `inputs` must have room for
/// AccumulatorInputs() values.
inline void EvaluateAccumulatorInputs(const Aggregate& aggregate, EvalContext& context,
                                      types::Value* inputs) {
  for (Expression* arg : aggregate.args) *inputs++ = arg->Eval(context);
  for (const SortKey& key : aggregate.order_by) *inputs++ = key.expression->Eval(context);
}

}  // namespace sixfold::exec
