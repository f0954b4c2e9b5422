#include "core/exec/index_dives.h"

#include <absl/cleanup/cleanup.h>

#include "core/exec/operators/scan/key_ranges.h"
#include "core/exec/subquery_run.h"
#include "core/plan/expression/nodes.h"
#include "core/plan/session_context.h"
#include "core/txn/catalog/catalog_view.h"
#include "core/types/error/diagnostics.h"
#include "core/types/error/error_classes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::exec {
namespace {

/// The maximum number of ranges to probe. If there are more, an evenly spaced sample is used.
constexpr size_t kMaxDives = 16;

bool HasAllValues(const AccessPath& path, size_t parameter_count) {
  bool has_all = true;
  path.ForEachBound([&](Expression* bound) {
    WalkExpression(bound, [&](Expression* e) {
      const auto* parameter = dynamic_cast<const plan::ParameterExpr*>(e);
      if (parameter != nullptr && parameter->ordinal() >= parameter_count) has_all = false;
    });
  });
  return has_all;
}

}  // namespace

std::optional<double> IndexDives::Rows(const catalog::TableDef& table, const AccessPath& path,
                                       uint32_t constant_count) const {
  if (!HasAllValues(path, parameters_.size())) return std::nullopt;
  // Discard errors and warnings from evaluating the bounds. Execution reports them if it evaluates
  // the same bounds.
  types::Diagnostics conditions = std::exchange(session_.diagnostics(), {});
  const absl::Cleanup restore = [&] { session_.diagnostics() = std::move(conditions); };
  Execution execution(session_, Subqueries(), parameters_, constant_count, 0);
  EvalContext context = execution.Context(execution.arena());
  std::vector<KeyRange> ranges;
  try {
    EvaluateRanges(path, context, execution.arena(), &ranges);
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code())) throw;
    return std::nullopt;
  }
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

}  // namespace sixfold::exec
