#include <algorithm>
#include <utility>

#include "core/engine/exec/operators/join/join_cursor.h"
#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/rows/hash_index.h"
#include "core/engine/exec/operators/scan/access_reader.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/probe_operand.h"
#include "core/engine/types/compare_values.h"

namespace sixfold::exec {

/// Looks up the right rows for each left row. If a left row has the same key as the one before it,
/// the rows of the previous lookup are used again, provided that they fit in one batch.
class IndexJoinCursor final : public JoinCursor {
 public:
  IndexJoinCursor(const plan::IndexJoin& op, Execution& execution)
      : JoinCursor(*op.left, op.layout, op.join, op.conditions, execution),
        reader_(op.access, execution),
        key_slots_(KeySlots(op.access)),
        first_rows_(static_cast<uint32_t>(op.access.columns.size()), FirstCapacity(op)),
        later_rows_(first_rows_.column_count(),
                    op.access.path.unique_point ? 1 : types::kFirstBatchRows) {}

  void Open(const EvalContext* outer) override {
    reader_.BeginRun();
    JoinCursor::Open(outer);
  }

 private:
  /// Returns the number of rows to read first. One row decides a semijoin without conditions.
  static uint32_t FirstCapacity(const plan::IndexJoin& op) {
    const bool is_test = op.join == plan::JoinKind::kSemi || op.join == plan::JoinKind::kAnti;
    const bool needs_one = op.access.path.unique_point || (is_test && op.conditions.empty());
    return needs_one ? 1 : types::kFirstBatchRows;
  }

  /// Returns the slots of the left row that determine the result of a lookup. Returns an empty list
  /// if it depends on anything else, as it does for a locking read, which sees new commits.
  static std::vector<uint32_t> KeySlots(const TableAccess& access) {
    std::vector<uint32_t> slots;
    bool is_repeatable = access.lock == txn::LockMode::kNone &&
                         access.path.partition_parts.empty() && access.branches.empty();
    access.path.ForEachBound([&](Expression* bound) {
      const auto* column = dynamic_cast<const ColumnExpr*>(bound);
      if (column != nullptr && column->depth() == 0) return slots.push_back(column->slot());
      is_repeatable = is_repeatable && bound->IsConstant();
    });
    if (!is_repeatable) slots.clear();
    return slots;
  }

  bool HasKeyOfPreviousRow() const {
    return left_row() > 0 && !key_slots_.empty() &&
           std::ranges::all_of(key_slots_, [&](uint32_t slot) {
             const Value& now = left_batch().at(slot, left_row());
             const Value& before = left_batch().at(slot, left_row() - 1);
             return HasIntegerBits(now) && now.kind() == before.kind() &&
                    now.int_value() == before.int_value();
           });
  }

  void StartRow() override {
    right_row_ = 0;
    if (right_ == &first_rows_ && HasKeyOfPreviousRow()) return;
    EvalContext context = output_.ContextOf(left_batch(), left_row());
    reader_.Open(context);
    right_ = &first_rows_;
    first_rows_.Reset();
    at_end_ = !reader_.Next(&first_rows_);
  }

  /// Reads the next batch of the current lookup. Returns false if there is none.
  bool ReadLaterRows() {
    if (at_end_) return false;
    later_rows_.Reset();
    at_end_ = !reader_.Next(&later_rows_);
    if (at_end_) return false;
    right_ = &later_rows_;
    right_row_ = 0;
    return true;
  }

  void JoinRow() override {
    while (!output_.full()) {
      if (right_row_ >= right_->rows() && !ReadLaterRows()) return FinishRow();
      const uint32_t at = output_.Begin(left_batch(), left_row());
      RowBatch& batch = output_.batch();
      for (uint32_t c = 0; c < right_->column_count(); c++)
        batch.at(layout_.right_begin + c, at) = right_->at(c, right_row_);
      right_row_++;
      const bool is_complete = AcceptPair();
      // Only a row that was added needs values that outlive the lookup.
      if (batch.rows() > at)
        DeepCopySlots(batch, at, &batch, at, layout_.right_begin, layout_.right_end);
      if (is_complete) return NextLeft();
    }
  }

  AccessReader reader_;
  const std::vector<uint32_t> key_slots_;  // See KeySlots().
  RowBatch first_rows_, later_rows_;
  RowBatch* right_ = nullptr;  // The one of them that was filled last.
  uint32_t right_row_ = 0;
  bool at_end_ = false;  // True if the reader has no more rows for the current key.
};

std::unique_ptr<Cursor> MakeCursor(const plan::IndexJoin& node, Execution& execution) {
  if (node.access.path.IsRange()) ++execution.work().range_joins;
  if (node.access.path.IsFullScan()) ++execution.work().full_joins;
  return std::make_unique<IndexJoinCursor>(node, execution);
}

namespace {

/// Passes the current left row from a LateralJoin to the LeftRow node in its right input.
struct CurrentLeftRow final : RunState {
  const RowBatch* batch = nullptr;
  uint32_t row = 0;
};

}  // namespace

class LeftRowCursor final : public Cursor {
 public:
  LeftRowCursor(const plan::LeftRow& op, Execution& execution)
      : layout_(op.layout),
        current_(execution.StateOf<CurrentLeftRow>(&op)),
        batch_(op.layout.width, 1) {}

  void Open(const EvalContext*) override {
    CopySlots(*current_.batch, current_.row, &batch_, 0, layout_.left_begin, layout_.left_end);
    batch_.set_rows(1);
    done_ = false;
  }
  RowBatch* Next() override { return std::exchange(done_, true) ? nullptr : &batch_; }

 private:
  const plan::JoinLayout& layout_;
  const CurrentLeftRow& current_;
  RowBatch batch_;
  bool done_ = false;
};

std::unique_ptr<Cursor> MakeCursor(const plan::LeftRow& node, Execution& execution) {
  return std::make_unique<LeftRowCursor>(node, execution);
}

class LateralJoinCursor final : public JoinCursor {
 public:
  LateralJoinCursor(const plan::LateralJoin& op, Execution& execution)
      : JoinCursor(*op.left, op.layout, op.join, op.conditions, execution),
        keys_(op.keys),
        right_(NewCursor(*op.right, execution)),
        current_(op.start == nullptr ? nullptr : &execution.StateOf<CurrentLeftRow>(op.start)) {}

 private:
  void StartRow() override {
    right_batch_ = nullptr;
    if (current_ != nullptr) {
      current_->batch = &left_batch();
      current_->row = left_row();
      return right_->Open(outer_);
    }
    outer_row_ = output_.ContextOf(left_batch(), left_row());
    if (keys_.empty()) return right_->Open(&outer_row_);
    std::vector<Value>& values = execution_.StateOf<plan::ProbeOperands>(keys_[0]).values;
    values.clear();
    for (const Expression* key : keys_) values.push_back(key->Eval(outer_row_));
    has_null_key_ = std::ranges::any_of(values, &Value::is_null);
    if (!has_null_key_) right_->Open(outer_);
  }

  void JoinRow() override {
    while (!output_.full()) {
      if (right_batch_ == nullptr || right_row_ >= right_batch_->rows()) {
        right_batch_ = has_null_key_ ? nullptr : right_->Next();
        right_row_ = 0;
        if (right_batch_ == nullptr) return FinishRow();
      }
      const uint32_t at = output_.Begin(left_batch(), left_row());
      RowBatch& batch = output_.batch();
      for (uint32_t s = layout_.right_begin; s < layout_.right_end; s++) {
        batch.at(s, at) = RetainValue(right_batch_->at(s, right_row_), batch.arena());
      }
      right_row_++;
      if (AcceptPair()) return NextLeft();
    }
  }

  const std::vector<Expression*>& keys_;
  std::unique_ptr<Cursor> right_;
  CurrentLeftRow* current_;  // If null, the left row is passed as the outer row instead.
  EvalContext outer_row_;
  bool has_null_key_ = false;
  RowBatch* right_batch_ = nullptr;
  uint32_t right_row_ = 0;
};

std::unique_ptr<Cursor> MakeCursor(const plan::LateralJoin& node, Execution& execution) {
  return std::make_unique<LateralJoinCursor>(node, execution);
}

}  // namespace sixfold::exec
