// Compiles triggers and events into stored programs.
#include "core/engine/exec/ddl.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/parser.h"
#include "core/engine/types/text/collation.h"
#include "core/server/programs/program_code.h"

namespace sixfold::server {
namespace {

using catalog::RoutineDef;

/// Parses the CREATE statement in `text` and compiles the program that it defines.
template <typename Statement>
std::shared_ptr<const ProgramCode> Compile(RoutineDef routine, std::string text,
                                           bool lower_case_names) {
  auto code = std::make_shared<ProgramCode>();
  code->text = std::move(text);
  sql::ParseOptions options;
  options.sql_mode = routine.sql_mode;
  options.lower_case_names = lower_case_names;
  const types::Collation* database = types::FindCollation(routine.database_collation);
  code->routine = std::make_shared<const RoutineDef>(std::move(routine));
  const sql::ParseResult parsed = sql::Parse(code->text, options, &code->arena);
  code->program = sql::As<Statement>(*parsed.statement).program;
  CompileProgram(code.get(), database);
  return code;
}

}  // namespace

uint64_t TriggerVersion(const catalog::TableDef& table, size_t index) {
  constexpr uint64_t kNoDefinition = uint64_t{1} << 63;
  return kNoDefinition | table.version << 8 | index;
}

std::shared_ptr<const ProgramCode> CompileTrigger(const catalog::TableDef& table, size_t index,
                                                  bool lower_case_names) {
  const catalog::TriggerDef& trigger = table.triggers[index];
  RoutineDef routine;
  routine.schema = table.schema;
  routine.name = trigger.name;
  routine.version = TriggerVersion(table, index);
  routine.type = catalog::RoutineType::kFunction;
  routine.definer = trigger.definer;
  routine.sql_mode = trigger.sql_mode;
  routine.collation_connection = trigger.collation_connection;
  routine.database_collation = table.collation != nullptr ? table.collation->name : "";
  return Compile<sql::CreateTriggerStatement>(
      std::move(routine), exec::ShowCreateTrigger(table, trigger), lower_case_names);
}

std::shared_ptr<const ProgramCode> CompileEvent(const catalog::EventDef& event,
                                                bool lower_case_names) {
  RoutineDef routine;
  routine.schema = event.schema;
  routine.name = event.name;
  routine.version = event.version;
  routine.definer = event.definer;
  routine.sql_mode = event.sql_mode;
  routine.collation_connection = event.collation_connection;
  routine.database_collation = types::kUtf8mb4Collation.name;
  return Compile<sql::EventStatement>(std::move(routine), exec::ShowCreateEvent(event),
                                      lower_case_names);
}

}  // namespace sixfold::server
