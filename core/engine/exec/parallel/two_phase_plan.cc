#include "core/engine/exec/parallel/two_phase_plan.h"

#include <algorithm>

#include "core/engine/plan/expression/aggregate_types.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/physical/row_nodes.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::exec {
namespace {

/// A sort that keeps more rows would pass on too many rows of each slice.
constexpr uint64_t kMaxPartialSortRows = 4096;

class TwoPhaseAggregation final : public TwoPhasePlan {
 public:
  TwoPhaseAggregation(const plan::Aggregation& node, ExecutionEnvironment& environment)
      : block_(*node.block),
        environment_(environment),
        partial_(node.child, &partial_block_, node.single, false),
        final_(&partial_rows_, &final_block_, node.single, false),
        batch_(static_cast<uint32_t>(block_.group_by.size() + block_.aggregates.size() +
                                     block_.first_values.size())) {
    for (QueryBlock* phase : {&partial_block_, &final_block_}) {
      phase->grouped = true;
      phase->single_group = block_.single_group;
      phase->group_descending = block_.group_descending;
    }
    final_block_.sorted_groups = block_.sorted_groups;
    partial_block_.group_by = block_.group_by;
    partial_block_.first_values = block_.first_values;
    for (const Expression* key : block_.group_by)
      final_block_.group_by.push_back(NextPartialColumn(key->type()));
    for (const Aggregate& aggregate : block_.aggregates) AddAggregate(aggregate);
    for (const ColumnExpr* column : block_.first_values)
      final_block_.first_values.push_back(NextPartialColumn(column->type()));
  }

  const PlanNode& partial_phase() const override { return partial_; }
  uint32_t partial_width() const override { return partial_width_; }
  const PlanNode& final_phase() const override { return final_; }

  RowBatch* Finish(RowBatch* combined) override {
    batch_.Reset();
    if (batch_.capacity() < combined->rows()) batch_.Reserve(combined->capacity());
    batch_.set_rows(combined->rows());
    for (uint32_t row = 0; row < combined->rows(); ++row) {
      uint32_t from = 0, to = 0;
      const auto next = [&] { return combined->at(from++, row); };
      while (to < block_.group_by.size()) batch_.at(to++, row) = next();
      for (const Aggregate& aggregate : block_.aggregates) {
        Value value = next();
        if (IsCount(aggregate.kind)) value = Value::Int(static_cast<int64_t>(ToCount(value)));
        if (aggregate.kind == plan::AggregateKind::kAvg) value = Average(aggregate, value, next());
        batch_.at(to++, row) = value;
      }
      while (to < batch_.column_count()) batch_.at(to++, row) = next();
    }
    return &batch_;
  }

 private:
  static bool IsCount(plan::AggregateKind kind) {
    return kind == plan::AggregateKind::kCount || kind == plan::AggregateKind::kCountStar;
  }

  /// Returns an expression that reads the next slot of the partial rows.
  ColumnExpr* NextPartialColumn(const types::DataType& type) {
    auto* column = arena_.New<ColumnExpr>(nullptr, partial_width_, 0, type);
    column->Redirect(partial_width_++);
    return column;
  }

  void AddAggregate(const Aggregate& aggregate) {
    using enum plan::AggregateKind;
    if (aggregate.kind != kAvg) return AddPhases(aggregate.kind, aggregate.args);
    AddPhases(kSum, aggregate.args);
    AddPhases(kCount, aggregate.args);
  }

  void AddPhases(plan::AggregateKind kind, const std::vector<Expression*>& args) {
    const Aggregate& partial = partial_block_.aggregates.emplace_back(NewAggregate(kind, args));
    final_block_.aggregates.push_back(NewAggregate(IsCount(kind) ? plan::AggregateKind::kSum : kind,
                                                   {NextPartialColumn(partial.type)}));
  }

  Aggregate NewAggregate(plan::AggregateKind kind, const std::vector<Expression*>& args) const {
    return {.kind = kind, .args = args, .type = plan::AggregateType(kind, args, environment_)};
  }

  Value Average(const Aggregate& average, const Value& sum, const Value& count) {
    if (sum.is_null()) return sum;
    // The partial rows may have come from a read server.
    if (count.is_null()) txn::ThrowStorageError(Corrupt("a partial average has no count"));
    const int added_scale = std::max(0, average.type.scale - average.args[0]->type().scale);
    auto* quotient = batch_.arena()->New<types::Decimal>();
    types::Decimal::Divide(sum.decimal(), count.decimal(), added_scale, quotient);
    return Value::DecimalRef(quotient);
  }

  const QueryBlock& block_;
  ExecutionEnvironment& environment_;
  Arena arena_;
  QueryBlock partial_block_, final_block_;
  const plan::ValuesRows partial_rows_{{}, {}};  // This is only a placeholder.
  const plan::Aggregation partial_, final_;
  uint32_t partial_width_ = 0;
  RowBatch batch_;
};

class TwoPhaseSort final : public TwoPhasePlan {
 public:
  /// `rows` is the sum of LIMIT and OFFSET. The offset applies only to the combined rows.
  TwoPhaseSort(const plan::Sort& node, uint64_t rows)
      : node_(node),
        rows_(Value::Int(static_cast<int64_t>(rows)), {.id = types::TypeId::kBigInt}),
        sort_(node.child, node.width, node.columns, &rows_, nullptr),
        limit_(&sort_, &rows_, nullptr, false) {}

  const PlanNode& partial_phase() const override { return limit_; }
  uint32_t partial_width() const override { return node_.width; }
  const PlanNode& final_phase() const override { return node_; }

 private:
  const plan::Sort& node_;
  LiteralExpr rows_;
  const plan::Sort sort_;
  const plan::Limit limit_;
};

}  // namespace

std::unique_ptr<TwoPhasePlan> TwoPhasePlan::Create(const PlanNode& node, Execution& execution) {
  if (const auto* aggregation = dynamic_cast<const plan::Aggregation*>(&node))
    return std::make_unique<TwoPhaseAggregation>(*aggregation, execution.environment());
  const auto& sort = static_cast<const plan::Sort&>(node);
  Arena scratch;
  EvalContext context = execution.Context(&scratch);
  const uint64_t limit = ToCount(sort.limit->Eval(context));
  const uint64_t offset = sort.offset == nullptr ? 0 : ToCount(sort.offset->Eval(context));
  if (limit > kMaxPartialSortRows || offset > kMaxPartialSortRows - limit) return nullptr;
  return std::make_unique<TwoPhaseSort>(sort, limit + offset);
}

}  // namespace sixfold::exec
