// WindowFrame: the peers and the frame of each row of a partition, for one call.
//
// Rows are asked about in their order. So no edge ever goes back, and nothing is kept for each row.
#pragma once

#include "core/exec/operators/cursor.h"
#include "core/exec/operators/window/window_rows.h"
#include "core/plan/query/block.h"

namespace sixfold::exec {

class WindowFrame {
 public:
  /// `rows` are sorted by the keys of `pass`. `outer`: the enclosing block's row.
  WindowFrame(const WindowCall& call, const WindowPass& pass, WindowRows rows, Execution& execution,
              const EvalContext* outer);

  /// Throws 3586 for an offset that is NULL or negative.
  void Begin(RowRange partition);
  /// The rows that tie with this one, and itself.
  RowRange PeersOf(size_t row);
  /// May be empty.
  RowRange Of(size_t row);

 private:
  enum class Side : uint8_t { kStart, kEnd };
  struct Edge {
    size_t distance = 0;  // of ROWS
    size_t reached = 0;   // of RANGE, for the row before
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
  RowBatch pair_;  // an order key, and the value at the edge of a RANGE
  RowRange partition_, peers_;
  Edge start_, end_;
};

/// Of a count or an offset.
bool IsBelowZero(const Value& value);
/// As a number of rows, which can be added to any row's without overflow.
size_t ToDistance(const Value& value);

}  // namespace sixfold::exec
