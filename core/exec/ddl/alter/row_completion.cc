#include "core/exec/ddl/alter/row_completion.h"

#include <algorithm>

#include "core/exec/dml/pipeline/row_program.h"
#include "core/exec/functions/registry.h"
#include "core/exec/subquery_run.h"
#include "core/plan/bind/binder.h"
#include "core/plan/expression/execution.h"
#include "core/plan/query/plan_memory.h"

namespace sixfold::exec {

using catalog::ColumnDef;
using types::Value;

struct RowCompletion::Evaluator {
  PlanMemory memory;
  RowProgram* program = nullptr;
  std::unique_ptr<Execution> execution;
  std::unique_ptr<RowBuilder> row;
};

bool HasComputedDefault(const ColumnDef& column) {
  return column.default_expression && !column.default_expression->starts_with("CURRENT_TIMESTAMP");
}

RowCompletion::RowCompletion(SessionContext& session, const catalog::TablePtr& table) {
  needed_ = !table->checks.empty() ||
            std::any_of(table->columns.begin(), table->columns.end(), [](const ColumnDef& column) {
              return column.generated.has_value() || HasComputedDefault(column);
            });
  if (!needed_) return;
  evaluator_ = std::make_unique<Evaluator>();
  Binder binder(session, BuiltinFunctions(), evaluator_->memory, {}, {});
  evaluator_->program = NewRowProgram(binder, table, table->name);
  AssignRowSlots(evaluator_->program);
  evaluator_->execution = std::make_unique<Execution>(
      session, Subqueries(), std::span<const Parameter>(), evaluator_->memory.constant_count,
      evaluator_->memory.state_count);
  evaluator_->row =
      std::make_unique<RowBuilder>(*evaluator_->program, *evaluator_->execution, false);
}

RowCompletion::~RowCompletion() = default;

void RowCompletion::Complete(std::span<Value> row, const std::vector<bool>& defaulted) {
  RowBuilder& work = *evaluator_->row;
  work.NextRow(++rows_);
  for (uint32_t c = 0; c < row.size(); ++c) work.column(c) = row[c];
  for (uint32_t c = 0; c < row.size(); ++c) {
    if (defaulted[c]) work.column(c) = work.DefaultValue(c);
  }
  work.ComputeGenerated();
  work.Check();
  for (uint32_t c = 0; c < row.size(); ++c) row[c] = work.column(c);
}

}  // namespace sixfold::exec
