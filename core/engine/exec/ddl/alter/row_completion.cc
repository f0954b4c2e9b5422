#include "core/engine/exec/ddl/alter/row_completion.h"

#include <algorithm>
#include <optional>

#include "core/engine/exec/dml/pipeline/row_pipeline.h"
#include "core/engine/exec/dml/pipeline/standalone_builder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/diagnostics.h"

namespace sixfold::exec {

using catalog::ColumnDef;
using types::Value;

struct RowCompletion::Evaluator {
  Evaluator(SessionContext& session, const catalog::TablePtr& table)
      : row(session, table, /*ignore=*/false),
        pipeline(session, table, &row.builder(), {.steps = kRebuildPrepareSteps}) {
    row.builder().set_several_rows(true);
  }

  StandaloneBuilder row;
  RowPipeline pipeline;
  /// The diagnostics to restore after a row has raised warnings, if invalid values are adjusted.
  std::optional<types::Diagnostics> earlier_conditions;
};

bool HasComputedDefault(const ColumnDef& column) {
  return column.default_expression && !column.default_expression->starts_with("CURRENT_TIMESTAMP");
}

RowCompletion::RowCompletion(SessionContext& session, const catalog::TablePtr& table) {
  needed_ = !table->checks.empty() ||
            std::any_of(table->columns.begin(), table->columns.end(), [](const ColumnDef& column) {
              return column.generated.has_value() || HasComputedDefault(column);
            });
  if (needed_) evaluator_ = std::make_unique<Evaluator>(session, table);
}

RowCompletion::~RowCompletion() = default;

void RowCompletion::AdjustInvalidValues() {
  RowBuilder& work = evaluator_->row.builder();
  work.DisableStrictMode();
  evaluator_->earlier_conditions = work.context().environment->diagnostics();
}

void RowCompletion::KeepValuesOf(std::vector<uint32_t> columns) {
  kept_ = std::move(columns);
  evaluator_->row.builder().SkipSessionDependentChecks();
}

void RowCompletion::Complete(std::span<Value> row, const std::vector<bool>& defaulted) {
  RowBuilder& work = evaluator_->row.builder();
  evaluator_->pipeline.BeginInsert(++rows_);
  for (uint32_t c = 0; c < row.size(); ++c) work.column(c) = row[c];
  for (const uint32_t c : kept_) work.SetStored(c, row[c]);
  for (uint32_t c = 0; c < row.size(); ++c) {
    if (defaulted[c]) work.AssignDefault(c);
  }
  evaluator_->pipeline.Insert();
  // The adjusted values were reported when the rows were written.
  types::Diagnostics& diagnostics = work.context().environment->diagnostics();
  const auto& earlier = evaluator_->earlier_conditions;
  if (earlier && diagnostics.total() != earlier->total()) diagnostics = *earlier;
  for (uint32_t c = 0; c < row.size(); ++c) row[c] = work.column(c);
}

}  // namespace sixfold::exec
