#include "core/engine/exec/index_dives.h"

#include "core/engine/exec/operators/scan/key_ranges.h"
#include "core/engine/exec/subquery_run.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/quiet_evaluation.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/stats/row_sample.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {
namespace {

/// The maximum number of ranges to probe. If there are more, an evenly spaced sample is used.
constexpr size_t kMaxDives = 16;

bool HasAllValues(Expression* expression, size_t parameter_count) {
  bool has_all = true;
  WalkExpression(expression, [&](Expression* e) {
    const auto* parameter = dynamic_cast<const plan::ParameterExpr*>(e);
    if (parameter != nullptr && parameter->ordinal() >= parameter_count) has_all = false;
  });
  return has_all;
}

bool HasAllValues(const AccessPath& path, size_t parameter_count) {
  bool has_all = true;
  path.ForEachBound([&](Expression* bound) { has_all &= HasAllValues(bound, parameter_count); });
  return has_all;
}

}  // namespace

std::optional<double> IndexDives::Rows(const catalog::TableDef& table, const AccessPath& path,
                                       uint32_t constant_count) const {
  if (!HasAllValues(path, parameters_.size())) return std::nullopt;
  Execution execution(session_, Subqueries(), parameters_, constant_count, 0);
  EvalContext context = execution.Context(execution.arena());
  std::vector<KeyRange> ranges;
  if (!EvaluateQuietly(session_, [&] { EvaluateRanges(path, context, context.arena, &ranges); }))
    return std::nullopt;
  const size_t dives = std::min(ranges.size(), kMaxDives);
  double rows = 0;
  for (size_t dive = 0; dive < dives; ++dive) {
    const KeyRange& range = ranges[dive * ranges.size() / dives];
    const std::optional<double> counted = session_.transaction().catalog().RowsInRange(
        table, path.index, range.Lower(), range.Upper());
    if (!counted) return std::nullopt;
    rows += *counted * static_cast<double>(ranges.size()) / static_cast<double>(dives);
  }
  return rows;
}

std::optional<plan::SampleOutcome> IndexDives::TestSample(const catalog::TableDef& table,
                                                          std::span<const uint32_t> columns,
                                                          Expression* condition,
                                                          uint32_t constant_count) const {
  static_assert(plan::SampleOutcome().matches.size() >= txn::RowSample::kMaxRows);
  if (!HasAllValues(condition, parameters_.size())) return std::nullopt;
  const auto sample = session_.transaction().catalog().SampleRows(table);
  if (sample == nullptr || sample->size() == 0) return std::nullopt;
  types::RowBatch rows(static_cast<uint32_t>(columns.size()));
  if (!sample->Decode(table, columns, &rows)) return std::nullopt;
  Execution execution(session_, Subqueries(), parameters_, constant_count, 0);
  EvalContext context = execution.Context(execution.arena());
  context.batch = &rows;
  plan::SampleOutcome outcome{.rows = sample->size()};
  const bool succeeded = EvaluateQuietly(session_, [&] {
    for (context.row = 0; context.row < outcome.rows; ++context.row)
      outcome.matches[context.row] = IsTrue(condition->Eval(context));
  });
  return succeeded ? std::optional(outcome) : std::nullopt;
}

bool IndexDives::Confirms(const plan::CountAssumption& assumption, uint32_t constant_count) const {
  // Counts are too rough, and plans for a few rows too cheap, for a finer distinction.
  constexpr double kTableFactor = 2, kRangeFactor = 3, kFewRows = 16;
  const auto is_within = [&](double rows, double factor, double least) {
    const double ratio = std::max(rows, least) / std::max(*assumption.rows, least);
    return ratio <= factor && ratio >= 1 / factor;
  };
  if (assumption.path == nullptr)
    return is_within(
        static_cast<double>(session_.transaction().catalog().EstimatedRows(*assumption.table)),
        kTableFactor, 1);
  const std::optional<double> rows = Rows(*assumption.table, *assumption.path, constant_count);
  return !rows || (assumption.rows && is_within(*rows, kRangeFactor, kFewRows));
}

bool IndexDives::ConfirmsAssumptions(const PlanMemory& memory) const {
  for (const QueryBlock* block : memory.blocks) {
    for (const plan::CountAssumption& assumption : block->assumptions) {
      if (!Confirms(assumption, memory.constant_count)) return false;
    }
  }
  return true;
}

}  // namespace sixfold::exec
