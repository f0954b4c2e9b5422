#include "core/exec/dml/pipeline/trigger_calls.h"

#include "core/exec/dml/pipeline/row_program.h"
#include "core/plan/session_context.h"

namespace sixfold::exec {

using catalog::TriggerEvent;
using catalog::TriggerTime;
using types::Value;

TriggerCalls::TriggerCalls(SessionContext& session, const catalog::TableDef& table)
    : table_(table) {
  if (table.triggers.empty()) return;
  if (plan::StoredPrograms* programs = session.stored_programs()) {
    triggers_ = programs->OpenTriggers(table);
  }
}

void TriggerCalls::Before(TriggerEvent event, std::span<const Value> old_row, RowBuilder& work,
                          bool several_rows) {
  if (!HasBefore(event)) return;
  work.Row();
  const std::span<Value> row(work.row(), table_.columns.size());
  triggers_->Run(TriggerTime::kBefore, event, old_row, row, work.arena());
  for (uint32_t c = 0; c < row.size(); ++c) work.column(c) = row[c];
  work.CheckNulls(several_rows);
  work.ComputeGenerated();
}

void TriggerCalls::BeforeDelete(std::span<const Value> row, Arena* arena) {
  if (any()) triggers_->Run(TriggerTime::kBefore, TriggerEvent::kDelete, row, {}, arena);
}

void TriggerCalls::After(TriggerEvent event, std::span<const Value> old_row,
                         std::span<const Value> new_row, Arena* arena) {
  if (!any()) return;
  // The cast is safe because AFTER triggers cannot modify the row.
  const std::span<Value> row(const_cast<Value*>(new_row.data()), new_row.size());
  triggers_->Run(TriggerTime::kAfter, event, old_row, row, arena);
}

}  // namespace sixfold::exec
