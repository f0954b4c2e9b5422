#include "core/engine/exec/operators/limit.h"

#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::exec {

uint64_t RowsOf(const Value& value) {
  const uint64_t count = ToCount(value);
  const bool is_invalid = (value.kind() == types::ValueKind::kInt && value.int_value() < 0) ||
                          value.kind() == types::ValueKind::kDecimal ||
                          (value.kind() == types::ValueKind::kDouble &&
                           value.double_value() != static_cast<double>(count));
  if (is_invalid) throw MakeError(ErrorCode::kWrongArguments, "EXECUTE");
  return count;
}

/// The number of rows that a Limit node has skipped.
struct SkippedRows final : plan::RunState {
  uint64_t count = 0;
};

uint64_t RowsSkippedByOffset(const PlanNode& root, Execution& execution) {
  const PlanNode* node = &root;
  while (node != nullptr && node->kind == plan::NodeKind::kProject)
    node = static_cast<const plan::Project*>(node)->child;
  if (node != nullptr && node->kind == plan::NodeKind::kPredict)
    node = static_cast<const plan::Predict*>(node)->child;
  const bool has_offset = node != nullptr && node->kind == plan::NodeKind::kLimit &&
                          static_cast<const plan::Limit*>(node)->offset != nullptr;
  return has_offset ? execution.StateOf<SkippedRows>(node).count : 0;
}

class LimitCursor final : public Cursor {
 public:
  LimitCursor(const plan::Limit& op, Execution& execution)
      : op_(op), execution_(execution), child_(NewCursor(*op.child, execution)) {}

  void Open(const EvalContext* outer) override {
    EvalContext context = execution_.Context(&scratch_, outer);
    left_ = op_.count == nullptr ? UINT64_MAX : RowsOf(op_.count->Eval(context));
    skip_ = op_.offset == nullptr ? 0 : RowsOf(op_.offset->Eval(context));
    seen_ = 0;
    if (left_ > 0 || op_.calc_found_rows) child_->Open(outer);
  }

  RowBatch* Next() override {
    if (left_ == 0) return Finish();
    while (RowBatch* batch = child_->Next()) {
      const uint32_t rows = batch->rows();
      seen_ += rows;
      if (skip_ > 0) execution_.StateOf<SkippedRows>(&op_).count += std::min<uint64_t>(skip_, rows);
      if (skip_ >= rows) {
        skip_ -= rows;
        continue;
      }
      const auto first = static_cast<uint32_t>(skip_);
      skip_ = 0;
      const auto take = static_cast<uint32_t>(std::min<uint64_t>(rows - first, left_));
      left_ -= take;
      if (first > 0) {
        for (uint32_t row = 0; row < take; row++)
          CopySlots(*batch, first + row, batch, row, 0, batch->column_count());
      }
      batch->set_rows(take);
      return batch;
    }
    left_ = 0;
    return Finish();
  }

 private:
  RowBatch* Finish() {
    if (!op_.calc_found_rows || finished_) return nullptr;
    finished_ = true;
    while (RowBatch* batch = child_->Next()) seen_ += batch->rows();
    execution_.found_rows = seen_;
    execution_.found_rows_known = true;
    return nullptr;
  }

  const plan::Limit& op_;
  Execution& execution_;
  std::unique_ptr<Cursor> child_;
  uint64_t left_ = 0, skip_ = 0, seen_ = 0;
  bool finished_ = false;
  Arena scratch_;
};

std::unique_ptr<Cursor> MakeCursor(const plan::Limit& node, Execution& execution) {
  return std::make_unique<LimitCursor>(node, execution);
}

}  // namespace sixfold::exec
