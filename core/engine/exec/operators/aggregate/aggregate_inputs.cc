#include "core/engine/exec/operators/aggregate/aggregate_inputs.h"

#include "core/engine/plan/optimizer_switch.h"
#include "core/engine/types/row_batch.h"

namespace sixfold::exec {
namespace {

/// Analyzing the arguments takes about as long as adding this many rows one by one.
constexpr uint64_t kRowsBeforeBatching = 32;

bool IsExactCountOrSum(const Aggregate& aggregate) {
  using enum plan::AggregateKind;
  if (aggregate.distinct || aggregate.args.size() != 1) return false;
  const bool is_sum = aggregate.kind == kSum || aggregate.kind == kAvg;
  return aggregate.kind == kCount || (is_sum && aggregate.type.id == types::TypeId::kDecimal);
}

}  // namespace

AggregateInputs::AggregateInputs(const QueryBlock& block, Execution& execution)
    : aggregates_(block.aggregates), execution_(execution) {
  uint32_t offset = 0;
  for (const Aggregate& aggregate : aggregates_) {
    inputs_.push_back({.ordinal = static_cast<uint32_t>(inputs_.size()), .offset = offset});
    offset += static_cast<uint32_t>(AccumulatorInputs(aggregate));
  }
  values_.resize(offset + 1);  // An aggregate without arguments also needs a valid offset.
}

void AggregateInputs::FindBatchableInputs() {
  if (inputs_.empty() || !plan::IsOptimizerEnabled(execution_.environment())) return;
  for (Input& input : inputs_) {
    const Aggregate& aggregate = aggregates_[input.ordinal];
    if (IsExactCountOrSum(aggregate)) input.argument = scaled_.Add(*aggregate.args[0]);
    input.is_batchable = input.argument || aggregate.kind == plan::AggregateKind::kCountStar;
  }
}

void AggregateInputs::StartBatch(EvalContext& context, bool may_batch) {
  const bool was_small = rows_seen_ < kRowsBeforeBatching;
  rows_seen_ += context.batch->rows();
  if (was_small && rows_seen_ >= kRowsBeforeBatching) FindBatchableInputs();
  if (may_batch) scaled_.Evaluate(context);
  by_row_.clear();
  batched_.clear();
  for (const Input& input : inputs_) {
    const bool is_batched = may_batch && input.is_batchable &&
                            (!input.argument || scaled_.result(*input.argument).is_valid);
    (is_batched ? batched_ : by_row_).push_back(input);
  }
}

void AggregateInputs::AddBatched(uint32_t begin, uint32_t end, GroupAccumulators group) const {
  for (const Input& input : batched_) {
    if (!input.argument) {
      group[input.ordinal]->AddTotal(end - begin, 0, 0);
      continue;
    }
    const ScaledColumn& column = scaled_.result(*input.argument);
    __int128 units = 0;
    int64_t count = 0;
    for (uint32_t row = begin; row < end; ++row) {
      units += column.units[row];
      count += column.present[row];
    }
    if (count > 0) group[input.ordinal]->AddTotal(count, units, column.scale);
  }
}

void AggregateInputs::AddBatched(std::span<const GroupAccumulators> groups) const {
  for (const Input& input : batched_) {
    const uint32_t ordinal = input.ordinal;
    if (!input.argument) {
      for (const GroupAccumulators group : groups) {
        if (group != nullptr) group[ordinal]->AddTotal(1, 0, 0);
      }
      continue;
    }
    const ScaledColumn& column = scaled_.result(*input.argument);
    for (size_t row = 0; row < groups.size(); ++row) {
      if (groups[row] != nullptr && column.present[row] != 0)
        groups[row][ordinal]->AddTotal(1, column.units[row], column.scale);
    }
  }
}

std::span<const types::Value> AggregateInputs::CompleteRow(EvalContext& context) {
  for (const Input& input : batched_) Evaluate(input, context);
  return values_;
}

void AggregateInputs::AddCompleteRow(const types::Value* values, GroupAccumulators group) const {
  for (const Input& input : inputs_) group[input.ordinal]->Add(&values[input.offset]);
}

}  // namespace sixfold::exec
