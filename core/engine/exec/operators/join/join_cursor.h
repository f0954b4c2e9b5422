// Building blocks shared by the join operators.
#pragma once

#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/physical/joins.h"
#include "core/engine/types/compare_values.h"

namespace sixfold::exec {

/// The output batch of a join, which is filled one pair of rows at a time.
///
/// The batch is returned before the left input advances to its next batch, so left values need no
/// deep copy. The caller must deep-copy right values if their memory can be reused before then.
class JoinOutput {
 public:
  JoinOutput(const JoinLayout& layout, const std::vector<Expression*>& conditions,
             Execution& execution)
      : layout_(layout),
        conditions_(conditions),
        execution_(execution),
        batch_(layout.width, layout.row_by_row ? 1 : types::kFirstBatchRows) {}

  void Start(const EvalContext* outer) { context_ = execution_.Context(&scratch_, outer); }
  RowBatch& batch() { return batch_; }
  bool full() const { return batch_.full(); }
  bool empty() const { return batch_.rows() == 0; }

  /// Empties the batch so that it can be filled again, and enlarges it if `grow` is true.
  void Clear(bool grow) {
    batch_.Reset();
    scratch_.Reset();
    if (grow && !layout_.row_by_row) GrowBatch(&batch_);
  }
  /// Starts an output row with the values of a left row and returns its position. The caller then
  /// sets the right values and calls Accept().
  uint32_t Begin(const RowBatch& left, uint32_t row) {
    const uint32_t at = batch_.rows();
    CopySlots(left, row, &batch_, at, layout_.left_begin, layout_.left_end);
    return at;
  }
  /// Adds the row started by Begin() and returns true if it satisfies the join conditions.
  bool Accept() {
    if (!conditions_.empty()) {
      EvalContext context = ContextOf(batch_, batch_.rows());
      for (Expression* condition : conditions_) {
        if (!IsTrue(condition->Eval(context))) return false;
      }
    }
    batch_.AddRow();
    return true;
  }
  /// Removes the row that was added last.
  void Drop() { batch_.set_rows(batch_.rows() - 1); }
  /// Adds a left row with NULL in all right slots.
  void AddNullComplemented(const RowBatch& left, uint32_t row) {
    const uint32_t at = Begin(left, row);
    for (uint32_t s = layout_.right_begin; s < layout_.right_end; s++)
      batch_.at(s, at) = Value::Null();
    batch_.AddRow();
  }
  /// Returns a context for evaluating expressions on the given row.
  EvalContext ContextOf(const RowBatch& left, uint32_t row) {
    EvalContext context = context_;
    context.batch = &left;
    context.row = row;
    return context;
  }

 private:
  const JoinLayout& layout_;
  const std::vector<Expression*>& conditions_;
  Execution& execution_;
  RowBatch batch_;
  Arena scratch_;
  EvalContext context_;  // Has no current row.
};

/// The base class of the join cursors. It iterates over the left rows, and the subclass finds the
/// matches of each.
class JoinCursor : public Cursor {
 public:
  JoinCursor(const PlanNode& left, const plan::JoinLayout& layout, plan::JoinKind kind,
             const std::vector<Expression*>& conditions, Execution& execution)
      : layout_(layout),
        execution_(execution),
        output_(layout, conditions, execution),
        left_(NewCursor(left, execution)),
        kind_(kind) {}

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    output_.Start(outer);
    left_->Open(outer);
    left_batch_ = nullptr;
    in_row_ = false;
    first_ = true;
  }

  RowBatch* Next() override {
    output_.Clear(!first_);
    first_ = false;
    while (true) {
      if (left_batch_ == nullptr || left_row_ >= left_batch_->rows()) {
        if (!output_.empty()) return &output_.batch();
        execution_.environment().CheckInterrupted();
        left_batch_ = NextLeftBatch();
        left_row_ = 0;
        if (left_batch_ == nullptr) return nullptr;
      }
      if (!in_row_) {
        StartRow();
        in_row_ = true;
        matched_ = false;
      }
      JoinRow();
      if (output_.full()) return &output_.batch();
    }
  }

 protected:
  /// Returns the next batch of left rows, or null at the end.
  virtual RowBatch* NextLeftBatch() { return left_->Next(); }
  /// Prepares to find the matches of a new left row.
  virtual void StartRow() = 0;
  /// Adds the matches of the current left row until the output is full or the row is complete. An
  /// implementation completes the row by calling FinishRow() or NextLeft().
  virtual void JoinRow() = 0;

  const RowBatch& left_batch() const { return *left_batch_; }
  uint32_t left_row() const { return left_row_; }
  /// Returns true if unmatched left rows are part of the output.
  bool complements_nulls() const {
    return kind_ == plan::JoinKind::kLeft || kind_ == plan::JoinKind::kAnti;
  }

  /// Tests the row started by JoinOutput::Begin() against the join conditions, and adds it on a
  /// match unless this is an anti-join. Returns true if the left row needs no further matches.
  bool AcceptPair() {
    if (!output_.Accept()) return false;
    matched_ = true;
    if (kind_ == plan::JoinKind::kAnti) output_.Drop();
    return kind_ == plan::JoinKind::kSemi || kind_ == plan::JoinKind::kAnti;
  }
  /// Completes the current left row after all right rows have been tried, adding a
  /// NULL-complemented row if necessary. The output must have room for one row.
  void FinishRow() {
    if (!matched_ && complements_nulls()) output_.AddNullComplemented(*left_batch_, left_row_);
    NextLeft();
  }
  /// Advances to the next left row.
  void NextLeft() {
    in_row_ = false;
    left_row_++;
  }
  bool matched() const { return matched_; }

  const plan::JoinLayout& layout_;
  Execution& execution_;
  JoinOutput output_;
  const EvalContext* outer_ = nullptr;
  std::unique_ptr<Cursor> left_;
  const plan::JoinKind kind_;

 private:
  RowBatch* left_batch_ = nullptr;
  uint32_t left_row_ = 0;
  bool in_row_ = false, matched_ = false, first_ = true;
};

}  // namespace sixfold::exec
