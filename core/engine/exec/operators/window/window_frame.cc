#include "core/engine/exec/operators/window/window_frame.h"

#include <algorithm>

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::exec {

bool IsBelowZero(const Value& value) {
  switch (value.kind()) {
    case types::ValueKind::kInt:
      return value.int_value() < 0;
    case types::ValueKind::kDouble:
      return value.double_value() < 0;
    case types::ValueKind::kDecimal:
      return value.decimal().is_negative();
    default:
      return false;
  }
}

size_t ToDistance(const Value& value) {
  return std::min<uint64_t>(ToCount(value), uint64_t{1} << 62);
}

WindowFrame::WindowFrame(const WindowCall& call, const WindowPass& pass, WindowRows rows,
                         Execution& execution, const EvalContext* outer)
    : call_(call),
      pass_(pass),
      rows_(rows),
      context_(execution.Context(&scratch_, outer)),
      pair_(2, 1) {
  pair_.set_rows(1);
  context_.batch = &pair_;
}

void WindowFrame::Begin(RowRange partition) {
  partition_ = partition;
  peers_ = {partition.begin, partition.begin};
  start_ = FirstEdge(call_.frame_start_offset);
  end_ = FirstEdge(call_.frame_end_offset);
}

WindowFrame::Edge WindowFrame::FirstEdge(Expression* offset) {
  Edge edge{.reached = partition_.begin};
  if (offset == nullptr) return edge;
  scratch_.Reset();
  const Value value = offset->Eval(context_);
  if (value.is_null() || IsBelowZero(value))
    throw MakeError(ErrorCode::kWindowFrameIllegal, call_.name);
  if (call_.frame_source->frame_unit == sql::FrameUnit::kRows) edge.distance = ToDistance(value);
  return edge;
}

RowRange WindowFrame::PeersOf(size_t row) {
  while (row >= peers_.end)
    peers_ = rows_.LeadingEqualRows({peers_.end, partition_.end}, pass_.order);
  return peers_;
}

RowRange WindowFrame::FrameOf(size_t row) {
  const sql::WindowSpecification* frame = call_.frame_source;
  if (frame == nullptr) return {partition_.begin, PeersOf(row).end};
  return {Bound(row, frame->frame_start, Side::kStart), Bound(row, frame->frame_end, Side::kEnd)};
}

size_t WindowFrame::Bound(size_t row, const sql::FrameBound& bound, Side side) {
  using Kind = sql::FrameBoundKind;
  if (bound.kind == Kind::kUnboundedPreceding) return partition_.begin;
  if (bound.kind == Kind::kUnboundedFollowing) return partition_.end;
  if (call_.frame_source->frame_unit != sql::FrameUnit::kRows)
    return bound.kind == Kind::kCurrentRow ? PeerBound(row, side) : RangeBound(row, side);
  const size_t here = side == Side::kStart ? row : row + 1;
  const size_t distance = (side == Side::kStart ? start_ : end_).distance;
  if (bound.kind == Kind::kPreceding) return here - std::min(distance, here - partition_.begin);
  return std::min(here + distance, partition_.end);
}

size_t WindowFrame::PeerBound(size_t row, Side side) {
  return side == Side::kStart ? PeersOf(row).begin : PeersOf(row).end;
}

size_t WindowFrame::RangeBound(size_t row, Side side) {
  const plan::SortColumn& key = pass_.order.front();
  const bool start = side == Side::kStart;
  if (rows_[row][key.column].is_null()) return PeerBound(row, side);
  scratch_.Reset();
  // Copy the key, because its page may be evicted.
  pair_.at(0, 0) = RetainValue(rows_[row][key.column], &scratch_);
  pair_.at(1, 0) = (start ? call_.range_start : call_.range_end)->Eval(context_);
  Expression* before = start ? call_.range_start_less : call_.range_end_less;
  Expression* after = start ? call_.range_start_greater : call_.range_end_greater;
  if (key.descending) std::swap(before, after);
  size_t& at = (start ? start_ : end_).reached;
  for (; at < partition_.end; at++) {
    pair_.at(0, 0) = rows_[at][key.column];
    if (pair_.at(0, 0).is_null()) {
      if (key.descending) break;
      continue;  // NULLs sort first in ascending order.
    }
    if (start ? !IsTrue(before->Eval(context_)) : IsTrue(after->Eval(context_))) break;
  }
  return at;
}

}  // namespace sixfold::exec
