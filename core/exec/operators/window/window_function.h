// WindowFunction: the value of one call for each row, in the order of the rows.
//
// An aggregate keeps what it has of the frame before: it adds the rows that come into the frame and
// takes out those that leave it, or begins anew where its accumulator cannot do that exactly.
#pragma once

#include "core/exec/operators/aggregate/accumulator.h"
#include "core/exec/operators/window/window_frame.h"

namespace sixfold::exec {

class WindowFunction {
 public:
  /// `rows` are sorted by the keys of `pass`, of which `slots` is one call.
  WindowFunction(const WindowSlots& slots, const WindowPass& pass, WindowRows rows,
                 Execution& execution, const EvalContext* outer);

  void Begin(RowRange partition);
  /// For each row of the partition in turn. The value lives as long as rows in memory do; of those
  /// on disk until any is read again. Throws 1210 for a count that cannot be one.
  Value At(size_t row);

 private:
  const Value* Arguments(size_t row) const { return rows_[row] + args_; }
  /// For a result that takes the place of the one before.
  Arena* ResultArena();
  Value Ranking(size_t row);
  Value Tile(size_t row) const;
  Value Shifted(size_t row);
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
  Arena result_arena_;  // where the rows have none

  Aggregate aggregate_;
  Arena accumulator_arena_;
  Accumulator* accumulator_ = nullptr;
  RowRange accumulated_;
  Value result_;  // of these, unless there are none
};

}  // namespace sixfold::exec
