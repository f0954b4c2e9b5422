// Evaluates window functions and aggregates with an OVER clause.
#pragma once

#include "core/engine/exec/operators/aggregate/accumulator.h"
#include "core/engine/exec/operators/window/window_frame.h"

namespace sixfold::exec {

/// Computes the value of one window function call for each row, in row order.
///
/// An aggregate is updated incrementally from the previous frame, by adding the rows that enter the
/// frame and removing those that leave it. It is recomputed if its accumulator cannot remove rows
/// exactly.
class WindowFunction {
 public:
  /// `rows` must be sorted by the keys of `pass`, and `slots` must be one of the calls of `pass`.
  WindowFunction(const WindowSlots& slots, const WindowPass& pass, WindowRows rows,
                 Execution& execution, const EvalContext* outer);

  /// Starts a new partition.
  void Begin(RowRange partition);
  /// Returns the value for `row`. Must be called for each row of the partition, in order. If the
  /// rows are in memory, the value is valid as long as they are. If they are on disk, it is valid
  /// until a row is next read. Throws ER_WRONG_ARGUMENTS (1210) for an invalid count or offset.
  Value At(size_t row);

 private:
  const Value* Arguments(size_t row) const { return rows_[row] + args_; }
  /// Returns the arena for a new result. If the rows are on disk, this frees the previous result.
  Arena* ResultArena();
  Value Ranking(size_t row);
  Value Tile(size_t row) const;
  Value LeadOrLag(size_t row);
  Value FromFrame(size_t row);
  Value Aggregated(size_t row);
  void Accumulate(RowRange frame);

  const WindowCall& call_;
  const uint32_t args_;
  const WindowRows rows_;
  Execution& execution_;
  WindowFrame frame_;
  RowRange partition_;
  int64_t dense_rank_ = 0;
  Arena result_arena_;  // Used only if the rows are on disk.

  Aggregate aggregate_;
  Arena accumulator_arena_;
  Accumulator* accumulator_ = nullptr;
  RowRange accumulated_;
  Value result_;  // The aggregate over `accumulated_`, if that is not empty.
};

}  // namespace sixfold::exec
