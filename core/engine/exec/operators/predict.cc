// Implements the Predict node (core/engine/plan/physical/predict.h), which buffers rows in order to
// call machine learning functions for many of them at once. The rows keep their order.
#include "core/engine/plan/physical/predict.h"

#include <algorithm>

#include "core/engine/exec/operators/limit.h"
#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/rows/row_store.h"
#include "core/engine/plan/expression/model_call.h"
#include "core/engine/plan/expression/precomputed.h"
#include "core/engine/plan/session_context.h"

namespace sixfold::exec {
namespace {

bool PassesGuard(const plan::PredictGuard& guard, EvalContext& context) {
  using Test = plan::PredictGuard::Test;
  const Value value = guard.operand->Eval(context);
  if (value.is_null()) return guard.test != Test::kTrue;
  if (guard.test == Test::kNull) return false;
  types::ConversionContext conversion = context.execution->Conversion(context.arena);
  conversion.diagnostics = nullptr;  // The function that owns the operand raises the warnings.
  return types::ToBool(value, guard.operand->type(), conversion) != (guard.test == Test::kNotTrue);
}

class PredictCursor final : public Cursor {
 public:
  PredictCursor(const plan::Predict& node, Execution& execution)
      : node_(node),
        execution_(execution),
        child_(NewCursor(*node.child, execution)),
        buffer_(node.width),
        current_row_(node.width, 1),
        output_(node.width, 1) {}

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    input_ = nullptr;
    input_ended_ = false;
    buffer_.Clear();
    next_output_ = 0;
    wanted_rows_ = FirstBufferRows();
    child_->Open(outer);
  }

  RowBatch* Next() override {
    if (next_output_ == buffer_.size()) {
      FillBuffer();
      if (buffer_.empty()) return nullptr;
      for (const plan::PredictStep& step : node_.steps) RunStep(step);
    }
    const auto rows = static_cast<uint32_t>(
        std::min<size_t>(buffer_.size() - next_output_, types::kMaxBatchRows));
    output_.Reset();
    if (output_.capacity() < rows) output_.Reserve(rows);
    for (uint32_t row = 0; row < rows; ++row) buffer_.CopyTo(next_output_++, &output_, row);
    output_.set_rows(rows);
    return &output_;
  }

 private:
  uint64_t FirstBufferRows() {
    const uint64_t most = node_.buffer_rows;
    if (node_.limit == nullptr) return most;
    EvalContext context = execution_.Context(&scratch_, outer_);
    uint64_t rows = std::min(most, RowsOf(node_.limit->Eval(context)));
    if (node_.offset != nullptr) rows += std::min(most, RowsOf(node_.offset->Eval(context)));
    return std::clamp<uint64_t>(rows, 1, most);
  }

  /// Replaces the buffered rows with the next input rows, whose additional slots are NULL.
  void FillBuffer() {
    constexpr uint64_t kGrowthFactor = 4;
    buffer_.Clear();
    next_output_ = 0;
    std::vector<Value> values(node_.width);
    while (buffer_.size() < wanted_rows_ && buffer_.bytes() <= execution_.SpillBytes() &&
           HasInputRow()) {
      for (uint32_t slot = 0; slot < node_.input_width; ++slot)
        values[slot] = input_->at(slot, next_input_);
      buffer_.Append(values.data());
      ++next_input_;
    }
    wanted_rows_ = std::min<uint64_t>(wanted_rows_ * kGrowthFactor, node_.buffer_rows);
  }

  bool HasInputRow() {
    if (input_ended_) return false;
    if (input_ != nullptr && next_input_ < input_->rows()) return true;
    input_ = child_->Next();
    next_input_ = 0;
    input_ended_ = input_ == nullptr;
    return !input_ended_;
  }

  void RunStep(const plan::PredictStep& step) {
    if (const plan::StoredCallExpr* call = plan::AsModelCall(step.target->inner()))
      return CallModel(step, *call);
    ForEachRowOf(step, [&](Value* row, EvalContext& context) {
      const Value value = step.target->inner()->Eval(context);
      SetResult(step, types::CopyValue(value, buffer_.arena()), row);
    });
  }

  void CallModel(const plan::PredictStep& step, const plan::StoredCallExpr& call) {
    plan::PredictionBatch batch(call, execution_.session());
    std::vector<Value*> rows;
    const auto send = [&] {
      const std::vector<Value> results = batch.Send(buffer_.arena());
      for (size_t i = 0; i < rows.size(); ++i) SetResult(step, results[i], rows[i]);
      rows.clear();
    };
    ForEachRowOf(step, [&](Value* row, EvalContext& context) {
      batch.AddRow(context);
      rows.push_back(row);
      if (batch.bytes() > execution_.SpillBytes()) send();
    });
    send();
  }

  /// Calls `visit` for each buffered row to which `step` applies, with a context for that row.
  void ForEachRowOf(const plan::PredictStep& step,
                    const std::function<void(Value*, EvalContext&)>& visit) {
    EvalContext context = execution_.Context(&scratch_, outer_);
    context.batch = &current_row_;
    current_row_.set_rows(1);
    const auto passes = [&](const auto& guard) { return PassesGuard(guard, context); };
    for (size_t i = 0; i < buffer_.size(); ++i) {
      if (i % types::kMaxBatchRows == 0) execution_.environment().CheckInterrupted();
      if (!buffer_.row(i)[step.target->flag_slot()].is_null()) continue;
      scratch_.Reset();
      buffer_.CopyTo(i, &current_row_, 0);
      if (std::ranges::all_of(step.guards, passes)) visit(buffer_.row(i), context);
    }
  }

  static void SetResult(const plan::PredictStep& step, const Value& value, Value* row) {
    row[step.target->value_slot()] = value;
    row[step.target->flag_slot()] = Value::Bool(true);
  }

  const plan::Predict& node_;
  Execution& execution_;
  std::unique_ptr<Cursor> child_;
  const EvalContext* outer_ = nullptr;
  RowBatch* input_ = nullptr;
  uint32_t next_input_ = 0;  // The first row of `input_` that has not been buffered.
  bool input_ended_ = false;
  RowStore buffer_;
  uint64_t wanted_rows_ = 0;  // The number of rows for the next buffer.
  size_t next_output_ = 0;    // The first row of `buffer_` that has not been returned.
  RowBatch current_row_;
  RowBatch output_;
  Arena scratch_;
};

}  // namespace

std::unique_ptr<Cursor> MakeCursor(const plan::Predict& node, Execution& execution) {
  return std::make_unique<PredictCursor>(node, execution);
}

}  // namespace sixfold::exec
