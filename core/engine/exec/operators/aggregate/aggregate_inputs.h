// Evaluates the arguments of the aggregates of a query block and adds them to accumulators.
//
// For each batch, the aggregates fall into two classes:
//
// - A batched aggregate is COUNT(*), or a COUNT, SUM or AVG of exact arithmetic
//   (scaled_expression.h). Its argument is evaluated for all rows at once. This has no side effects
//   and the sums are exact, so the order in which its rows are added does not matter.
// - Every other aggregate is evaluated and added row by row, in the order of the statement.
//
// The caller must add each row to both classes. With sixfold_optimizer = OFF, nothing is batched.
#pragma once

#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "core/engine/exec/operators/aggregate/accumulator.h"
#include "core/engine/exec/operators/aggregate/scaled_expression.h"

namespace sixfold::exec {

/// The accumulators of one group, one for each aggregate of the block.
using GroupAccumulators = Accumulator* const*;

class AggregateInputs {
 public:
  AggregateInputs(const QueryBlock& block, Execution& execution);

  /// Evaluates the batched aggregates for `context.batch`. If `may_batch` is false, all aggregates
  /// of this batch are handled row by row.
  void StartBatch(EvalContext& context, bool may_batch = true);
  /// Returns true if the current batch has aggregates that are not batched.
  bool needs_rows() const { return !by_row_.empty(); }

  /// Evaluates the aggregates that are not batched for the current row of `context`.
  void EvaluateRow(EvalContext& context) {
    for (const Input& input : by_row_) Evaluate(input, context);
  }
  /// Adds the values from EvaluateRow() to `group`.
  void AddRow(GroupAccumulators group) const {
    for (const Input& input : by_row_) group[input.ordinal]->Add(&values_[input.offset]);
  }
  /// Does both, but adds the value of each aggregate before it evaluates the next one.
  void EvaluateAndAddRow(EvalContext& context, GroupAccumulators group) {
    for (const Input& input : by_row_) {
      Evaluate(input, context);
      group[input.ordinal]->Add(&values_[input.offset]);
    }
  }

  /// Adds rows [begin, end) of the batch to the batched aggregates of `group`.
  void AddBatched(uint32_t begin, uint32_t end, GroupAccumulators group) const;
  /// Adds each row i of the batch to the batched aggregates of groups[i], unless that is null.
  void AddBatched(std::span<const GroupAccumulators> groups) const;

  /// Returns the number of values that the arguments of all aggregates take.
  size_t width() const { return values_.size(); }
  /// Returns the arguments of all aggregates for the current row, so that it can be spilled. Must
  /// follow EvaluateRow() for that row.
  std::span<const types::Value> CompleteRow(EvalContext& context);
  /// Adds a row from CompleteRow() to all aggregates of `group`.
  void AddCompleteRow(const types::Value* values, GroupAccumulators group) const;

 private:
  struct Input {
    uint32_t ordinal = 0;  // The position of the aggregate in the block.
    uint32_t offset = 0;   // The position of its first argument in `values_`.
    bool is_batchable = false;
    std::optional<size_t> argument;  // Its position in `scaled_`. COUNT(*) has none.
  };

  void Evaluate(const Input& input, EvalContext& context) {
    const Aggregate& aggregate = aggregates_[input.ordinal];
    if (aggregate.kind != plan::AggregateKind::kGrouping)
      EvaluateAccumulatorInputs(aggregate, context, &values_[input.offset]);
  }
  void FindBatchableInputs();

  const std::deque<Aggregate>& aggregates_;
  Execution& execution_;
  std::vector<Input> inputs_;
  std::vector<types::Value> values_;
  ScaledExpressions scaled_;
  uint64_t rows_seen_ = 0;
  std::vector<Input> by_row_, batched_;  // The two classes of the current batch.
};

}  // namespace sixfold::exec
