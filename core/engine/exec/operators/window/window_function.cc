#include "core/engine/exec/operators/window/window_function.h"

#include "core/engine/exec/operators/window/sliding_extreme.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/result_type.h"

namespace sixfold::exec {

WindowFunction::WindowFunction(const WindowSlots& slots, const WindowPass& pass, WindowRows rows,
                               Execution& execution, const EvalContext* outer)
    : call_(*slots.call),
      args_(slots.args),
      rows_(rows),
      execution_(execution),
      frame_(call_, pass, rows, execution, outer) {
  if (!call_.is_aggregate) return;
  aggregate_.kind = call_.aggregate;
  aggregate_.args = call_.args;
  aggregate_.type = call_.type;
  const bool maximum = aggregate_.kind == plan::AggregateKind::kMax;
  const bool slides = call_.frame_source != nullptr && call_.frame_source->frame_start.kind !=
                                                           sql::FrameBoundKind::kUnboundedPreceding;
  if (slides && (maximum || aggregate_.kind == plan::AggregateKind::kMin)) {
    accumulator_ = accumulator_arena_.New<SlidingExtreme>(call_.args[0]->type(), maximum);
  } else {
    accumulator_ = NewAccumulator(aggregate_, execution, &accumulator_arena_);
  }
}

void WindowFunction::Begin(RowRange partition) {
  partition_ = partition;
  frame_.Begin(partition);
  dense_rank_ = 0;
}

Value WindowFunction::At(size_t row) {
  using F = sql::AggregateFunction;
  if (call_.is_aggregate) return Aggregated(row);
  switch (call_.function) {
    case F::kRowNumber:
      return Value::Int(static_cast<int64_t>(row - partition_.begin + 1));
    case F::kRank:
    case F::kDenseRank:
    case F::kCumeDist:
    case F::kPercentRank:
      return Ranking(row);
    case F::kNtile:
      return Tile(row);
    case F::kLead:
    case F::kLag:
      return LeadOrLag(row);
    default:
      return FromFrame(row);
  }
}

Arena* WindowFunction::ResultArena() {
  if (Arena* lasting = rows_.arena()) return lasting;
  result_arena_.Reset();
  return &result_arena_;
}

Value WindowFunction::Ranking(size_t row) {
  using F = sql::AggregateFunction;
  const RowRange peers = frame_.PeersOf(row);
  const size_t before = peers.begin - partition_.begin;
  const auto count = static_cast<double>(partition_.size());
  switch (call_.function) {
    case F::kRank:
      return Value::Int(static_cast<int64_t>(before + 1));
    case F::kDenseRank:
      if (row == peers.begin) dense_rank_++;
      return Value::Int(dense_rank_);
    case F::kCumeDist:
      return Value::Double(static_cast<double>(before + peers.size()) / count);
    default:
      return Value::Double(count > 1 ? static_cast<double>(before) / (count - 1) : 0);
  }
}

// Computes NTILE. If the rows do not divide evenly, the first buckets get one extra row.
Value WindowFunction::Tile(size_t row) const {
  const size_t tiles = ToDistance(Arguments(row)[0]);
  if (tiles == 0) throw MakeError(ErrorCode::kWrongArguments, "ntile");
  const size_t size = partition_.size() / tiles, larger = partition_.size() % tiles;
  const size_t in_larger = larger * (size + 1), at = row - partition_.begin;
  const size_t tile = at < in_larger ? at / (size + 1) : larger + (at - in_larger) / size;
  return Value::Int(static_cast<int64_t>(tile + 1));
}

Value WindowFunction::LeadOrLag(size_t row) {
  const Value offset = call_.args.size() > 1 ? Arguments(row)[1] : Value::Int(1);
  const bool leads = call_.function == sql::AggregateFunction::kLead;
  if (offset.is_null() || IsBelowZero(offset))
    throw MakeError(ErrorCode::kWrongArguments, leads ? "lead" : "lag");
  const auto converted = [this](size_t of_row, size_t argument) {
    return ConvertToType(Arguments(of_row)[argument], call_.args[argument]->type(), call_.type,
                         execution_.Conversion(ResultArena()));
  };
  const size_t distance = ToDistance(offset);
  const size_t distance_max = leads ? partition_.end - 1 - row : row - partition_.begin;
  if (distance <= distance_max) return converted(leads ? row + distance : row - distance, 0);
  return call_.args.size() < 3 ? Value::Null() : converted(row, 2);
}

Value WindowFunction::FromFrame(size_t row) {
  using F = sql::AggregateFunction;
  const RowRange frame = frame_.FrameOf(row);
  if (frame.empty()) return Value::Null();
  if (call_.function == F::kFirstValue) return Arguments(frame.begin)[0];
  if (call_.function == F::kLastValue) return Arguments(frame.end - 1)[0];
  const Value& place = Arguments(row)[1];
  if (place.is_null()) return Value::Null();
  const size_t n = ToDistance(place);
  if (n == 0) throw MakeError(ErrorCode::kWrongArguments, "nth_value");
  return n > frame.size() ? Value::Null() : Arguments(frame.begin + n - 1)[0];
}

Value WindowFunction::Aggregated(size_t row) {
  const RowRange frame = frame_.FrameOf(row);
  if (frame.empty() || frame != accumulated_) {
    Accumulate(frame);
    // MySQL materializes the results of window functions, which rounds them to their type.
    Arena* arena = ResultArena();
    result_ = types::AsKey(accumulator_->Result(arena), call_.type, arena);
  }
  return result_;
}

void WindowFunction::Accumulate(RowRange frame) {
  constexpr size_t kRowsBetweenChecks = 4096;
  RowRange& have = accumulated_;
  bool incremental = !frame.empty() && have.begin <= frame.begin && frame.begin < have.end &&
                     have.end <= frame.end;
  while (incremental && have.begin < frame.begin)
    incremental = accumulator_->Remove(Arguments(have.begin++));
  if (!incremental) {
    accumulator_->Reset();
    have = {frame.begin, frame.begin};
  }
  for (; have.end < frame.end; have.end++) {
    accumulator_->Add(Arguments(have.end));
    if (have.end % kRowsBetweenChecks == 0) execution_.environment().CheckInterrupted();
  }
}

}  // namespace sixfold::exec
