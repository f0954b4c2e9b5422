// Implements streaming aggregation for input that is ordered by group. Only one group is held in
// memory, and it is returned when the next one begins.
#include "core/engine/exec/operators/aggregate/aggregate_inputs.h"
#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/rows/hash_index.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/types/compare_values.h"

namespace sixfold::exec {
namespace {

class OrderedAggregateCursor final : public Cursor {
 public:
  OrderedAggregateCursor(const plan::Aggregation& op, Execution& execution)
      : block_(*op.block),
        execution_(execution),
        child_(NewCursor(*op.child, execution)),
        inputs_(block_, execution),
        key_(block_.group_by.size()),
        first_values_(block_.first_values.size()),
        batch_(
            static_cast<uint32_t>(key_.size() + block_.aggregates.size() + first_values_.size())) {
    for (const Aggregate& aggregate : block_.aggregates)
      accumulators_.push_back(NewAccumulator(aggregate, execution, &arena_));
  }

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    input_ = nullptr;
    in_group_ = ended_ = false;
    child_->Open(outer);
  }

  RowBatch* Next() override {
    const bool was_full = batch_.full();
    batch_.Reset();
    if (was_full) GrowBatch(&batch_);
    while (!batch_.full() && HasInput()) {
      scratch_.Reset();
      EvalContext context = execution_.Context(&scratch_, outer_);
      context.batch = input_;
      if (next_ == 0) inputs_.StartBatch(context);
      for (; next_ < input_->rows() && !batch_.full(); ++next_) {
        context.row = next_;
        AddRow(context);
      }
      AddBatchedRows();
    }
    if (ended_ && in_group_) EndGroup();
    return batch_.rows() > 0 ? &batch_ : nullptr;
  }

 private:
  bool HasInput() {
    if (!ended_ && (input_ == nullptr || next_ == input_->rows())) {
      execution_.environment().CheckInterrupted();
      input_ = child_->Next();
      next_ = next_batched_ = 0;
      ended_ = input_ == nullptr;
    }
    return !ended_;
  }

  void AddRow(EvalContext& context) {
    if (in_group_ && !IsOfGroup(context)) {
      AddBatchedRows();
      EndGroup();
    }
    if (!in_group_) BeginGroup(context);
    inputs_.EvaluateAndAddRow(context, accumulators_.data());
  }

  /// Adds the rows before `next_` to the batched aggregates of the current group.
  void AddBatchedRows() {
    inputs_.AddBatched(next_batched_, next_, accumulators_.data());
    next_batched_ = next_;
  }

  bool IsOfGroup(EvalContext& context) const {
    for (size_t k = 0; k < key_.size(); ++k) {
      const Expression& key = *block_.group_by[k];
      if (!IsSameKeyValue(key.Eval(context), key_[k], key.type())) return false;
    }
    return true;
  }

  void BeginGroup(EvalContext& context) {
    in_group_ = true;
    group_arena_.Reset();
    for (size_t k = 0; k < key_.size(); ++k)
      key_[k] = RetainValue(block_.group_by[k]->Eval(context), &group_arena_);
    for (size_t i = 0; i < first_values_.size(); ++i)
      first_values_[i] = RetainValue(block_.first_values[i]->Eval(context), &group_arena_);
    for (Accumulator* accumulator : accumulators_) accumulator->Reset();
  }

  void EndGroup() {
    in_group_ = false;
    const uint32_t row = batch_.AddRow();
    uint32_t slot = 0;
    const auto put = [&](const Value& value) {
      batch_.at(slot++, row) = RetainValue(value, batch_.arena());
    };
    for (const Value& value : key_) put(value);
    for (Accumulator* accumulator : accumulators_) put(accumulator->Result(&scratch_));
    for (const Value& value : first_values_) put(value);
  }

  const QueryBlock& block_;
  Execution& execution_;
  std::unique_ptr<Cursor> child_;
  const EvalContext* outer_ = nullptr;
  RowBatch* input_ = nullptr;
  uint32_t next_ = 0;          // The next row of `input_`.
  uint32_t next_batched_ = 0;  // The first row that the batched aggregates do not have yet.
  bool ended_ = false;

  Arena arena_;
  std::vector<Accumulator*> accumulators_;
  AggregateInputs inputs_;
  bool in_group_ = false;
  Arena group_arena_;
  std::vector<Value> key_, first_values_;

  RowBatch batch_;
  Arena scratch_;
};

}  // namespace

std::unique_ptr<Cursor> MakeOrderedAggregate(const plan::Aggregation& node, Execution& execution) {
  return std::make_unique<OrderedAggregateCursor>(node, execution);
}

}  // namespace sixfold::exec
