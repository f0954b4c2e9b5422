#include "core/engine/exec/dml/pipeline/trigger_calls.h"

#include "core/engine/plan/session_context.h"

namespace sixfold::exec {

using catalog::TriggerEvent;
using catalog::TriggerTime;
using types::Value;

TriggerCalls::TriggerCalls(SessionContext& session, const catalog::TableDef& table) {
  if (table.triggers.empty()) return;
  if (plan::StoredPrograms* programs = session.stored_programs()) {
    triggers_ = programs->OpenTriggers(table);
  }
}

void TriggerCalls::Before(TriggerEvent event, std::span<const Value> old_row,
                          std::span<Value> new_row, Arena* arena) {
  if (any()) triggers_->Run(TriggerTime::kBefore, event, old_row, new_row, arena);
}

void TriggerCalls::After(TriggerEvent event, std::span<const Value> old_row,
                         std::span<const Value> new_row, Arena* arena) {
  if (!any()) return;
  // The cast is safe because AFTER triggers cannot modify the row.
  const std::span<Value> row(const_cast<Value*>(new_row.data()), new_row.size());
  triggers_->Run(TriggerTime::kAfter, event, old_row, row, arena);
}

}  // namespace sixfold::exec
