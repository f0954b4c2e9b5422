#include <numeric>

#include "core/exec/operators/accumulator.h"
#include "core/exec/operators/node_cursors.h"
#include "core/exec/operators/row_store.h"
#include "core/exec/operators/window_input.h"
#include "core/plan/session_context.h"
#include "core/types/decimal.h"
#include "core/types/error_codes.h"
#include "core/types/result_type.h"
#include "core/types/sql_error.h"

namespace sixfold::exec {

// Each call sorts the rows of a part by its keys and goes through its partitions.
class WindowCursor final : public Cursor {
 public:
  WindowCursor(const plan::Window& op, Execution& execution)
      : op_(op),
        execution_(execution),
        child_(NewCursor(*op.child, execution)),
        input_(*op.block, op.width, execution),
        rows_(&input_.rows()),
        batch_(op.width + static_cast<uint32_t>(op.block->windows.size())) {}

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    input_.Clear();
    output_.clear();
    next_ = 0;
    loaded_ = false;
    child_->Open(outer);
  }

  RowBatch* Next() override {
    if (!loaded_) Load();
    if (next_ >= output_.size() && !ComputeNextPart()) return nullptr;
    batch_.Reset();
    if (next_ > 0) GrowBatch(&batch_);
    uint32_t at = 0;
    for (; at < batch_.capacity() && next_ < output_.size(); at++, next_++) {
      const uint32_t row = output_[next_];
      for (uint32_t s = 0; s < op_.width; s++) batch_.at(s, at) = rows_->row(row)[s];
      for (uint32_t w = 0; w < results_.size(); w++)
        batch_.at(op_.width + w, at) = results_[w][row];
    }
    batch_.set_rows(at);
    return &batch_;
  }

 private:
  using Order = std::vector<uint32_t>;

  void Load() {
    loaded_ = true;
    while (RowBatch* batch = child_->Next()) {
      execution_.session().CheckInterrupted();
      scratch_.Reset();
      EvalContext context = execution_.Context(&scratch_, outer_);
      context.batch = batch;
      for (context.row = 0; context.row < batch->rows(); context.row++) input_.Add(context);
    }
  }

  bool ComputeNextPart() {
    if (!input_.NextPart()) return false;
    next_ = 0;
    results_.clear();
    output_.resize(rows_->size());
    std::iota(output_.begin(), output_.end(), 0);
    for (size_t w = 0; w < op_.block->windows.size(); w++) Compute(w);
    return true;
  }

  int ComparePartition(const WindowCall& call, const WindowSlots& in, uint32_t a,
                       uint32_t b) const {
    for (uint32_t i = 0; i < call.partition_by.size(); i++) {
      const int c = CompareValues(rows_->row(a)[in.partition + i], rows_->row(b)[in.partition + i],
                                  call.partition_by[i]->type());
      if (c != 0) return c;
    }
    return 0;
  }
  int CompareOrder(const WindowCall& call, const WindowSlots& in, uint32_t a, uint32_t b) const {
    for (uint32_t i = 0; i < call.order_by.size(); i++) {
      const int c = CompareValues(rows_->row(a)[in.order + i], rows_->row(b)[in.order + i],
                                  call.order_by[i].expression->type());
      if (c != 0) return call.order_by[i].descending ? -c : c;
    }
    return 0;
  }

  void Compute(size_t w) {
    const WindowCall& call = op_.block->windows[w];
    const WindowSlots& in = input_.slots(w);
    results_.emplace_back(rows_->size());
    std::stable_sort(output_.begin(), output_.end(), [&](uint32_t a, uint32_t b) {
      const int c = ComparePartition(call, in, a, b);
      return c != 0 ? c < 0 : CompareOrder(call, in, a, b) < 0;
    });
    const Order order = output_;
    for (size_t begin = 0; begin < order.size();) {
      size_t end = begin + 1;
      while (end < order.size() && ComparePartition(call, in, order[begin], order[end]) == 0) end++;
      execution_.session().CheckInterrupted();
      Partition(call, in, std::span(order).subspan(begin, end - begin), &results_.back());
      begin = end;
    }
  }

  /// First and one past the last peer of each row.
  void FindPeers(const WindowCall& call, const WindowSlots& in, std::span<const uint32_t> rows) {
    peer_begin_.resize(rows.size());
    peer_end_.resize(rows.size());
    for (size_t begin = 0; begin < rows.size();) {
      size_t end = begin + 1;
      while (end < rows.size() && CompareOrder(call, in, rows[begin], rows[end]) == 0) end++;
      for (size_t i = begin; i < end; i++) {
        peer_begin_[i] = begin;
        peer_end_[i] = end;
      }
      begin = end;
    }
  }

  void Partition(const WindowCall& call, const WindowSlots& in, std::span<const uint32_t> rows,
                 std::vector<Value>* results) {
    FindPeers(call, in, rows);
    range_start_ = range_end_ = 0;
    CheckOffsets(call);
    if (call.is_aggregate) return Aggregates(call, in, rows, results);
    using F = sql::AggregateFunction;
    const auto count = static_cast<int64_t>(rows.size());
    int64_t dense = 0;
    for (size_t i = 0; i < rows.size(); i++) {
      if (peer_begin_[i] == i) dense++;
      Value& result = (*results)[rows[i]];
      const auto rank = static_cast<int64_t>(peer_begin_[i]) + 1;
      switch (call.function) {
        case F::kRowNumber:
          result = Value::Int(static_cast<int64_t>(i) + 1);
          break;
        case F::kRank:
          result = Value::Int(rank);
          break;
        case F::kDenseRank:
          result = Value::Int(dense);
          break;
        case F::kCumeDist:
          result = Value::Double(static_cast<double>(peer_end_[i]) / static_cast<double>(count));
          break;
        case F::kPercentRank:
          result = Value::Double(
              count > 1 ? static_cast<double>(rank - 1) / static_cast<double>(count - 1) : 0);
          break;
        case F::kNtile:
          result = Ntile(Argument(in, rows[i], 0), static_cast<int64_t>(i), count);
          break;
        case F::kLead:
        case F::kLag:
          result = Shifted(call, in, rows, i);
          break;
        default:
          result = FromFrame(call, in, rows, i);
          break;
      }
    }
  }

  const Value& Argument(const WindowSlots& in, uint32_t row, uint32_t i) const {
    return rows_->row(row)[in.args + i];
  }

  static bool IsNegative(const Value& value) {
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

  /// Constants of the frame: never NULL or negative.
  void CheckOffsets(const WindowCall& call) {
    EvalContext context = execution_.Context(&scratch_, outer_);
    for (Expression* offset : {call.frame_start_offset, call.frame_end_offset}) {
      if (offset == nullptr) continue;
      const Value value = offset->Eval(context);
      if (value.is_null() || IsNegative(value))
        throw MakeError(ErrorCode::kWindowFrameIllegal, call.name);
    }
  }

  static Value Ntile(const Value& argument, int64_t i, int64_t count) {
    if (argument.is_null()) return Value::Null();
    const auto buckets = static_cast<int64_t>(ToCount(argument));
    if (buckets == 0) throw MakeError(ErrorCode::kWrongArguments, "ntile");
    const int64_t size = count / buckets, larger = count % buckets;
    const int64_t edge = larger * (size + 1);
    return Value::Int(i < edge ? i / (size + 1) + 1
                               : larger + (size == 0 ? 0 : (i - edge) / size) + 1);
  }

  Value Shifted(const WindowCall& call, const WindowSlots& in, std::span<const uint32_t> rows,
                size_t i) {
    const Value offset = call.args.size() > 1 ? Argument(in, rows[i], 1) : Value::Int(1);
    const bool leads = call.function == sql::AggregateFunction::kLead;
    if (IsNegative(offset)) throw MakeError(ErrorCode::kWrongArguments, leads ? "lead" : "lag");
    const auto distance = static_cast<int64_t>(ToCount(offset));
    const int64_t at = static_cast<int64_t>(i) + (leads ? distance : -distance);
    if (at >= 0 && at < static_cast<int64_t>(rows.size())) {
      return ConvertToType(Argument(in, rows[static_cast<size_t>(at)], 0), call.args[0]->type(),
                           call.type, execution_.Conversion(rows_->arena()));
    }
    if (call.args.size() < 3) return Value::Null();
    return ConvertToType(Argument(in, rows[i], 2), call.args[2]->type(), call.type,
                         execution_.Conversion(rows_->arena()));
  }

  Value FromFrame(const WindowCall& call, const WindowSlots& in, std::span<const uint32_t> rows,
                  size_t i) {
    size_t begin = 0, end = 0;
    Frame(call, in, rows, i, &begin, &end);
    if (begin >= end) return Value::Null();
    using F = sql::AggregateFunction;
    if (call.function == F::kFirstValue) return Argument(in, rows[begin], 0);
    if (call.function == F::kLastValue) return Argument(in, rows[end - 1], 0);
    const uint64_t n = ToCount(Argument(in, rows[i], 1));
    if (n == 0 && !Argument(in, rows[i], 1).is_null())
      throw MakeError(ErrorCode::kWrongArguments, "nth_value");
    if (n == 0 || begin + n > end) return Value::Null();
    return Argument(in, rows[begin + n - 1], 0);
  }

  void Aggregates(const WindowCall& call, const WindowSlots& in, std::span<const uint32_t> rows,
                  std::vector<Value>* results) {
    Aggregate aggregate;
    aggregate.kind = call.aggregate;
    aggregate.args = call.args;
    aggregate.separator = std::string(1, ',');  // GCC 12 warns of a plain ","
    aggregate.type = call.type;
    Arena arena;
    Accumulator* state = NewAccumulator(aggregate, execution_, &arena);
    size_t have_begin = 0, have_end = 0;
    Value last;
    bool fresh = false;
    state->Reset();
    for (size_t i = 0; i < rows.size(); i++) {
      size_t begin = 0, end = 0;
      Frame(call, in, rows, i, &begin, &end);
      if (begin >= end) {
        state->Reset();
        have_begin = have_end = 0;
        (*results)[rows[i]] = state->Result(rows_->arena());
        fresh = false;
        continue;
      }
      if (begin != have_begin || end < have_end) {
        state->Reset();
        have_begin = have_end = begin;
        fresh = false;
      }
      for (; have_end < end; have_end++) {
        state->Add(call.args.empty() ? nullptr : &Argument(in, rows[have_end], 0));
        fresh = false;
      }
      if (!fresh) last = state->Result(rows_->arena());
      fresh = true;
      (*results)[rows[i]] = last;
    }
  }

  /// The frame of row i: rows [begin, end) of the partition.
  void Frame(const WindowCall& call, const WindowSlots& in, std::span<const uint32_t> rows,
             size_t i, size_t* begin, size_t* end) {
    if (call.frame_source == nullptr) {
      *begin = 0;
      *end = call.order_by.empty() ? rows.size() : peer_end_[i];
      return;
    }
    const sql::WindowSpecification& frame = *call.frame_source;
    const bool by_rows = frame.frame_unit == sql::FrameUnit::kRows;
    *begin = Bound(call, in, rows, i, frame.frame_start, call.frame_start_offset, by_rows, true);
    *end = Bound(call, in, rows, i, frame.frame_end, call.frame_end_offset, by_rows, false);
  }

  size_t Bound(const WindowCall& call, const WindowSlots& in, std::span<const uint32_t> rows,
               size_t i, const sql::FrameBound& bound, Expression* offset, bool by_rows,
               bool start) {
    using Kind = sql::FrameBoundKind;
    switch (bound.kind) {
      case Kind::kUnboundedPreceding:
        return 0;
      case Kind::kUnboundedFollowing:
        return rows.size();
      case Kind::kCurrentRow:
        if (by_rows) return start ? i : i + 1;
        return start ? peer_begin_[i] : peer_end_[i];
      default:
        break;
    }
    const bool preceding = bound.kind == Kind::kPreceding;
    if (by_rows) {
      EvalContext context = execution_.Context(&scratch_, outer_);
      const auto distance =
          static_cast<int64_t>(std::min<uint64_t>(ToCount(offset->Eval(context)), 1ull << 40));
      const int64_t at =
          static_cast<int64_t>(i) + (preceding ? -distance : distance) + (start ? 0 : 1);
      return static_cast<size_t>(std::clamp<int64_t>(at, 0, static_cast<int64_t>(rows.size())));
    }
    return RangeBound(call, in, rows, i, start);
  }

  size_t RangeBound(const WindowCall& call, const WindowSlots& in, std::span<const uint32_t> rows,
                    size_t i, bool start) {
    const Value& key = rows_->row(rows[i])[in.order];
    if (key.is_null()) return start ? peer_begin_[i] : peer_end_[i];
    RowBatch pair(2, 1);
    pair.set_rows(1);
    pair.at(0, 0) = key;
    EvalContext context = execution_.Context(&scratch_, outer_);
    context.batch = &pair;
    const Value edge = (start ? call.range_start : call.range_end)->Eval(context);
    pair.at(1, 0) = edge;
    const bool descending = call.order_by[0].descending;
    Expression* less = start ? call.range_start_less : call.range_end_less;
    Expression* greater = start ? call.range_start_greater : call.range_end_greater;
    // Rows come in the order of their keys, so no edge ever goes back.
    size_t& at = start ? range_start_ : range_end_;
    for (; at < rows.size(); at++) {
      const Value& other = rows_->row(rows[at])[in.order];
      if (other.is_null()) {
        if (!descending) continue;  // NULLs come first
        break;
      }
      pair.at(0, 0) = other;
      const bool before = IsTrue((descending ? greater : less)->Eval(context));
      const bool after = IsTrue((descending ? less : greater)->Eval(context));
      if (start ? !before : after) break;
    }
    return at;
  }

  const plan::Window& op_;
  Execution& execution_;
  std::unique_ptr<Cursor> child_;
  WindowInput input_;
  RowStore* const rows_;  // of its current part
  std::vector<std::vector<Value>> results_;
  Order output_;
  std::vector<size_t> peer_begin_, peer_end_;
  size_t range_start_ = 0, range_end_ = 0;  // edges of the RANGE frame of the row before
  RowBatch batch_;
  Arena scratch_;
  const EvalContext* outer_ = nullptr;
  bool loaded_ = false;
  size_t next_ = 0;
};

std::unique_ptr<Cursor> MakeCursor(const plan::Window& node, Execution& execution) {
  return std::make_unique<WindowCursor>(node, execution);
}

}  // namespace sixfold::exec
