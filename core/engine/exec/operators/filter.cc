#include <optional>

#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/types/compare_values.h"

namespace sixfold::exec {

/// Returns the rows of the input of a filter in batches of one row.
class RowByRowCursor final : public Cursor {
 public:
  RowByRowCursor(const plan::Filter& op, Execution& execution)
      : op_(op), execution_(execution), child_(NewCursor(*op.child, execution)) {}

  void Open(const EvalContext* outer) override {
    input_ = nullptr;
    child_->Open(outer);
  }

  RowBatch* Next() override {
    auto& numbers = execution_.read_numbers;
    const bool is_numbered = numbers.scan == op_.child;
    if (input_ == nullptr || next_row_ == input_->rows()) {
      input_ = child_->Next();
      next_row_ = 0;
      if (input_ == nullptr) return nullptr;
      if (is_numbered) input_numbers_ = numbers.rows;
    }
    if (!row_) row_.emplace(input_->column_count(), 1);
    row_->Reset();
    row_->set_rows(1);
    CopySlots(*input_, next_row_, &*row_, 0, op_.begin, op_.end);
    if (is_numbered) numbers.rows.assign(1, input_numbers_[next_row_]);
    ++next_row_;
    return &*row_;
  }

 private:
  const plan::Filter& op_;
  Execution& execution_;
  std::unique_ptr<Cursor> child_;
  RowBatch* input_ = nullptr;
  uint32_t next_row_ = 0;
  std::vector<uint64_t> input_numbers_;  // See Execution::read_numbers.
  std::optional<RowBatch> row_;
};

class FilterCursor final : public Cursor {
 public:
  FilterCursor(const plan::Filter& op, Execution& execution)
      : op_(op),
        execution_(execution),
        child_(op.row_by_row ? std::make_unique<RowByRowCursor>(op, execution)
                             : NewCursor(*op.child, execution)) {}

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    // A constant condition that is not true makes it unnecessary to open the child.
    constant_false_ = false;
    EvalContext context = execution_.Context(&scratch_, outer);
    for (Expression* condition : op_.conditions) {
      if (condition->IsConstant() && !IsTrue(condition->Eval(context))) constant_false_ = true;
    }
    if (!constant_false_) child_->Open(outer);
  }

  RowBatch* Next() override {
    if (constant_false_) return nullptr;
    while (RowBatch* batch = child_->Next()) {
      scratch_.Reset();
      EvalContext context = execution_.Context(&scratch_, outer_);
      auto& numbers = execution_.read_numbers;
      FilterBatch(op_.conditions, context, batch, op_.begin, op_.end,
                  numbers.scan == op_.child ? &numbers.rows : nullptr);
      if (batch->rows() > 0) return batch;
    }
    return nullptr;
  }

 private:
  const plan::Filter& op_;
  Execution& execution_;
  std::unique_ptr<Cursor> child_;
  const EvalContext* outer_ = nullptr;
  bool constant_false_ = false;
  Arena scratch_;
};

std::unique_ptr<Cursor> MakeCursor(const plan::Filter& node, Execution& execution) {
  return std::make_unique<FilterCursor>(node, execution);
}

}  // namespace sixfold::exec
