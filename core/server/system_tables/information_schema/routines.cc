// information_schema.ROUTINES and PARAMETERS. An account sees only the routines on which it has
// some privilege. CanSeeRoutineBody() determines whether it also sees their bodies.
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/sql_mode.h"
#include "core/server/auth/accounts.h"
#include "core/server/instance.h"
#include "core/server/programs/builtin_routines.h"
#include "core/server/programs/program_cache.h"
#include "core/server/programs/program_code.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/information_schema/columns.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

using catalog::RoutineDef;
using catalog::RoutineType;
using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr std::string_view kInformationTables = "information_schema";

constexpr Column kRoutines[] = {{"SPECIFIC_NAME", Type::kText, 64, false},
                                {"ROUTINE_CATALOG", Type::kText, 64, false},
                                {"ROUTINE_SCHEMA", Type::kText, 64, false},
                                {"ROUTINE_NAME", Type::kText, 64, false},
                                {"ROUTINE_TYPE", Type::kText, 9, false},
                                {"DATA_TYPE", Type::kLongText},
                                {"CHARACTER_MAXIMUM_LENGTH", Type::kInt},
                                {"CHARACTER_OCTET_LENGTH", Type::kInt},
                                {"NUMERIC_PRECISION", Type::kUint},
                                {"NUMERIC_SCALE", Type::kUint},
                                {"DATETIME_PRECISION", Type::kUint32},
                                {"CHARACTER_SET_NAME"},
                                {"COLLATION_NAME"},
                                {"DTD_IDENTIFIER", Type::kLongText},
                                {"ROUTINE_BODY", Type::kText, 8, false},
                                {"ROUTINE_DEFINITION", Type::kLongText},
                                {"EXTERNAL_NAME"},
                                {"EXTERNAL_LANGUAGE", Type::kText, 64, false},
                                {"PARAMETER_STYLE", Type::kText, 3, false},
                                {"IS_DETERMINISTIC", Type::kText, 3, false},
                                {"SQL_DATA_ACCESS", Type::kText, 17, false},
                                {"SQL_PATH"},
                                {"SECURITY_TYPE", Type::kText, 7, false},
                                {"CREATED", Type::kDatetime, 0, false},
                                {"LAST_ALTERED", Type::kDatetime, 0, false},
                                {"SQL_MODE", Type::kText, 520, false},
                                {"ROUTINE_COMMENT", Type::kLongText, 0, false},
                                {"DEFINER", Type::kText, 288, false},
                                {"CHARACTER_SET_CLIENT", Type::kText, 64, false},
                                {"COLLATION_CONNECTION", Type::kText, 64, false},
                                {"DATABASE_COLLATION", Type::kText, 64, false}};

constexpr Column kParameters[] = {{"SPECIFIC_CATALOG", Type::kText, 64, false},
                                  {"SPECIFIC_SCHEMA", Type::kText, 64, false},
                                  {"SPECIFIC_NAME", Type::kText, 64, false},
                                  {"ORDINAL_POSITION", Type::kUint, 0, false},
                                  {"PARAMETER_MODE", Type::kText, 5},
                                  {"PARAMETER_NAME"},
                                  {"DATA_TYPE", Type::kLongText},
                                  {"CHARACTER_MAXIMUM_LENGTH", Type::kInt},
                                  {"CHARACTER_OCTET_LENGTH", Type::kInt},
                                  {"NUMERIC_PRECISION", Type::kUint},
                                  {"NUMERIC_SCALE", Type::kInt},
                                  {"DATETIME_PRECISION", Type::kUint32},
                                  {"CHARACTER_SET_NAME"},
                                  {"COLLATION_NAME"},
                                  {"DTD_IDENTIFIER", Type::kLongText, 0, false},
                                  {"ROUTINE_TYPE", Type::kText, 9, false}};

template <typename Visit>
void ForEachRoutine(Session& session, std::string_view wanted_schema, Visit visit) {
  txn::CatalogView& catalog = session.transaction().catalog();
  for (const catalog::SchemaPtr& schema : catalog.ListSchemas()) {
    if (!wanted_schema.empty() && schema->name != wanted_schema) continue;
    if (!session.server().accounts().CanSeeSchema(session, schema->name)) continue;
    for (const catalog::RoutinePtr& routine : catalog.ListRoutines(schema->name)) {
      if (session.server().accounts().CanSeeRoutine(session, *routine)) visit(routine);
    }
    for (const catalog::RoutinePtr& routine : ListBuiltinRoutines(schema->name)) {
      if (catalog.FindRoutine(schema->name, routine->type, routine->name) == nullptr)
        visit(routine);
    }
  }
}

/// Returns the compiled routine, or null if its text no longer parses.
std::shared_ptr<const ProgramCode> CodeOf(Session& session, const catalog::RoutinePtr& routine) {
  try {
    return session.server().program_cache().Find(routine);
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code())) throw;
    return nullptr;
  }
}

void FillRoutine(Session& session, const catalog::RoutinePtr& pointer, VirtualRow& row) {
  const RoutineDef& routine = *pointer;
  row.Text(routine.name).Text("def").Text(routine.schema).Text(routine.name);
  row.Text(catalog::RoutineTypeName(routine.type));
  const auto code = routine.type == RoutineType::kFunction ? CodeOf(session, pointer) : nullptr;
  if (code != nullptr) {
    const types::DataType& returns = code->types[code->result_slot()];
    row.Text(types::DataTypeName(returns));
    FillTypeColumns(returns, row);
    row.Text(types::ColumnTypeText(returns));
  } else {
    row.Text("").Nulls(8);
  }
  row.Text("SQL");
  if (CanSeeRoutineBody(session, routine)) {
    row.Text(routine.body);
  } else {
    row.Null();
  }
  row.Null().Text("SQL").Text("SQL").Text(routine.deterministic ? "YES" : "NO");
  row.Text(routine.data_access).Null().Text(routine.security_invoker ? "INVOKER" : "DEFINER");
  row.Datetime(LocalDatetime(session, routine.created_s));
  row.Datetime(LocalDatetime(session, routine.altered_s));
  row.Text(types::PrintSqlMode(routine.sql_mode)).Text(routine.comment).Text(routine.definer);
  row.Text(routine.character_set_client).Text(routine.collation_connection);
  row.Text(routine.database_collation).Send();
}

void FillRoutines(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachRoutine(session, hints.Get("ROUTINE_SCHEMA"),
                 [&](const catalog::RoutinePtr& routine) { FillRoutine(session, routine, row); });
}

void FillParameter(const RoutineDef& routine, const ProgramCode& code, uint32_t position,
                   const sql::ProgramVariable* parameter, const types::DataType& type,
                   VirtualRow& row) {
  row.Text("def").Text(routine.schema).Text(routine.name).Uint(position);
  if (parameter == nullptr) {
    row.Null().Null();
  } else {
    row.Text(parameter->mode == sql::ParameterMode::kIn    ? "IN"
             : parameter->mode == sql::ParameterMode::kOut ? "OUT"
                                                           : "INOUT");
    row.Text(parameter->name);
  }
  row.Text(types::DataTypeName(type));
  FillTypeColumns(type, row);
  row.Text(types::ColumnTypeText(type)).Text(catalog::RoutineTypeName(routine.type)).Send();
}

void FillParameters(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachRoutine(session, hints.Get("SPECIFIC_SCHEMA"), [&](const catalog::RoutinePtr& routine) {
    const auto code = CodeOf(session, routine);
    if (code == nullptr) return;
    if (routine->type == RoutineType::kFunction) {
      FillParameter(*routine, *code, 0, nullptr, code->types[code->result_slot()], row);
    }
    for (uint32_t i = 0; i < code->program->parameter_count; ++i) {
      FillParameter(*routine, *code, i + 1, &code->program->variables[i], code->types[i], row);
    }
  });
}

constexpr VirtualTableSpec kRoutineTables[] = {
    {kInformationTables, "ROUTINES", kRoutines, FillRoutines},
    {kInformationTables, "PARAMETERS", kParameters, FillParameters},
};

}  // namespace

bool CanSeeRoutineBody(Session& session, const RoutineDef& routine) {
  Accounts& accounts = session.server().accounts();
  return routine.definer == session.account() ||
         accounts.HasGlobal(session, catalog::Privilege::kSelect) ||
         accounts.HasDynamic(session, "SHOW_ROUTINE");
}

std::span<const VirtualTableSpec> RoutineInformation() { return kRoutineTables; }

}  // namespace sixfold::server
