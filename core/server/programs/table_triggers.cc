#include "core/server/programs/table_triggers.h"

#include "core/base/check.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/require_stack.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/programs/program_cache.h"
#include "core/server/programs/session_programs.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {

using catalog::TriggerEvent;
using catalog::TriggerTime;

TableTriggers::TableTriggers(StatementRunner& runner, const catalog::TableDef& table)
    : runner_(runner), table_(table) {
  for (size_t i = 0; i < table.triggers.size(); ++i) triggers_.push_back(Prepare(i));
}

TableTriggers::~TableTriggers() {
  for (Trigger& trigger : triggers_)
    runner_.programs().ReleaseActivation(std::move(trigger.activation));
}

TableTriggers::Trigger TableTriggers::Prepare(size_t index) const {
  const catalog::TriggerDef& definition = table_.triggers[index];
  const std::shared_ptr<const ProgramCode> code =
      runner_.server().program_cache().FindTrigger(table_, index);
  Trigger trigger{
      definition.time, definition.event, {}, runner_.programs().AcquireActivation(code)};
  for (uint32_t slot = 0; slot < code->program->variables.size(); ++slot) {
    const sql::ProgramVariable& variable = code->program->variables[slot];
    const bool is_new = variable.kind == sql::VariableKind::kNewColumn;
    if (!is_new && variable.kind != sql::VariableKind::kOldColumn) continue;
    const int ordinal = table_.ColumnOrdinal(variable.name);
    if (ordinal < 0) {
      throw MakeError(ErrorCode::kBadFieldError, variable.name, is_new ? "NEW" : "OLD");
    }
    const bool is_call_argument =
        is_new && variable.is_call_argument && definition.time == TriggerTime::kBefore;
    trigger.columns.push_back(
        {slot, static_cast<uint32_t>(ordinal), is_new, variable.assigned, is_call_argument});
  }
  return trigger;
}

bool TableTriggers::Has(TriggerTime time, TriggerEvent event) const {
  for (const Trigger& trigger : triggers_) {
    if (trigger.time == time && trigger.event == event) return true;
  }
  return false;
}

bool TableTriggers::Sets(TriggerEvent event, uint32_t column) const {
  for (const Trigger& trigger : triggers_) {
    if (trigger.time != TriggerTime::kBefore || trigger.event != event) continue;
    for (const Column& used : trigger.columns) {
      if (used.assigned && used.ordinal == column) return true;
    }
  }
  return false;
}

void TableTriggers::Run(TriggerTime time, TriggerEvent event, std::span<const types::Value> old_row,
                        std::span<types::Value> new_row, Arena* arena) {
  // SET insert_id supplies one value, so it must not also apply to the inserts of a trigger.
  const int numbered = time == TriggerTime::kAfter && event == TriggerEvent::kInsert
                           ? table_.AutoIncrementColumn()
                           : -1;
  SessionSettings& settings = runner_.session().settings();
  const int64_t insert_id = settings.Variable(vars::InsertId()).integer;
  if (insert_id != 0 && numbered >= 0 && new_row[numbered].int_value() == insert_id)
    settings.ApplyVariable(vars::InsertId(), {});
  for (Trigger& trigger : triggers_) {
    if (trigger.time == time && trigger.event == event) RunOne(trigger, old_row, new_row, arena);
  }
}

void TableTriggers::RunOne(Trigger& trigger, std::span<const types::Value> old_row,
                           std::span<types::Value> new_row, Arena* arena) {
  RequireStack();
  ProgramFrame& frame = trigger.activation->frame;
  for (const Column& column : trigger.columns) {
    const types::Value& value = column.is_new ? new_row[column.ordinal] : old_row[column.ordinal];
    frame.Put(column.slot, value, table_.columns[column.ordinal].type);
  }
  {
    ProgramRun run(runner_, *trigger.activation);
    run.set_table(table_);
    if (trigger.time == TriggerTime::kAfter) run.MakeNewRowReadOnly();
    const FunctionScope function_scope(runner_);
    const CallScope scope(runner_, *trigger.activation, run);
    if (!trigger.checked) CheckDefiner(&trigger);
    run.Execute();
  }
  for (const Column& column : trigger.columns) {
    if (!column.assigned && !column.is_call_argument) continue;
    new_row[column.ordinal] = types::CopyValue(frame.at(column.slot).value, arena);
  }
}

/// Checks that the definer has the privileges for the trigger's access to the row. The session must
/// already be running as the definer.
void TableTriggers::CheckDefiner(Trigger* trigger) const {
  Session& session = runner_.session();
  session.RequirePrivilege("TRIGGER", table_.schema, table_.name, "");
  for (const Column& column : trigger->columns) {
    session.RequirePrivilege(column.assigned ? "UPDATE" : "SELECT", table_.schema, table_.name,
                             table_.columns[column.ordinal].name);
  }
  trigger->checked = true;
}

}  // namespace sixfold::server
