// Computes peer groups and frames for window functions.
#pragma once

#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/operators/window/window_rows.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::exec {

/// Finds the peers and the frame of each row of a partition, for one window function call.
///
/// Rows must be queried in ascending order. The frame edges then only move forward, so no per-row
/// state is needed.
class WindowFrame {
 public:
  /// `rows` must be sorted by the keys of `pass`. `outer` is the current row of the enclosing query
  /// block.
  WindowFrame(const WindowCall& call, const WindowPass& pass, WindowRows rows, Execution& execution,
              const EvalContext* outer);

  /// Starts a new partition. Throws ER_WINDOW_FRAME_ILLEGAL (3586) if a frame offset is NULL or
  /// negative.
  void Begin(RowRange partition);
  /// Returns the rows that have the same ORDER BY values as `row`, including `row` itself.
  RowRange PeersOf(size_t row);
  /// Returns the frame of `row`, which may be empty.
  RowRange FrameOf(size_t row);

 private:
  enum class Side : uint8_t { kStart, kEnd };
  struct Edge {
    size_t distance = 0;  // The offset of a ROWS frame.
    size_t reached = 0;   // The position of a RANGE frame's edge for the previous row.
  };

  Edge FirstEdge(Expression* offset);
  size_t Bound(size_t row, const sql::FrameBound& bound, Side side);
  size_t PeerBound(size_t row, Side side);
  size_t RangeBound(size_t row, Side side);

  const WindowCall& call_;
  const WindowPass& pass_;
  const WindowRows rows_;
  Arena scratch_;
  EvalContext context_;
  /// Slot 0 holds an ORDER BY value, and slot 1 the value at the edge of a RANGE frame.
  RowBatch pair_;
  RowRange partition_, peers_;
  Edge start_, end_;
};

/// Returns true if `value` is a negative number.
bool IsBelowZero(const Value& value);
/// Converts a count or offset to a number of rows, capped so that adding it to a row number cannot
/// overflow.
size_t ToDistance(const Value& value);

}  // namespace sixfold::exec
