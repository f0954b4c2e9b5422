// Executes the SHOW statements that list routines, triggers and events, and their SHOW CREATE
// forms.
#include "core/engine/exec/ddl.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/with_catalog.h"
#include "core/server/programs/builtin_routines.h"
#include "core/server/server.h"
#include "core/server/statements/show/show_query.h"
#include "core/server/statements/show/show_statements.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

std::string LocalTime(Session& session, int64_t us, int digits) {
  const types::TimeZone* zone = types::TimeZone::Find(session.time_zone());
  const int64_t packed = types::DatetimeFromUnixMicros(us);
  std::string text;
  types::AppendDatetime(zone == nullptr ? packed : zone->TimestampToLocal(packed), digits, &text);
  return text;
}

std::string DatabaseCollation(txn::CatalogView& catalog, std::string_view schema) {
  const catalog::SchemaPtr found = catalog.FindSchema(schema);
  return found == nullptr ? std::string() : std::string(found->collation->name);
}

}  // namespace

exec::StatementResult ShowRoutines(StatementContext& context, const sql::ShowStatement& show) {
  return ShowQuery(context, show)
      .Run(fmt::format("SELECT ROUTINE_SCHEMA AS `Db`, ROUTINE_NAME AS `Name`, ROUTINE_TYPE AS "
                       "`Type`, DEFINER AS `Definer`, LAST_ALTERED AS `Modified`, CREATED AS "
                       "`Created`, SECURITY_TYPE AS `Security_type`, ROUTINE_COMMENT AS `Comment`, "
                       "CHARACTER_SET_CLIENT AS `character_set_client`, COLLATION_CONNECTION AS "
                       "`collation_connection`, DATABASE_COLLATION AS `Database Collation` FROM "
                       "information_schema.ROUTINES WHERE ROUTINE_TYPE = '{}'",
                       show.show == sql::ShowKind::kProcedureStatus ? "PROCEDURE" : "FUNCTION"),
           "Name");
}

exec::StatementResult ShowCreateRoutine(StatementContext& context, const sql::ShowStatement& show) {
  const catalog::RoutineType type = show.show == sql::ShowKind::kCreateFunction
                                        ? catalog::RoutineType::kFunction
                                        : catalog::RoutineType::kProcedure;
  Session& session = context.session;
  const std::string schema = ResolveShowSchema(context, show.name.schema);
  catalog::RoutinePtr routine;
  if (!IsVirtualSchema(schema)) {
    routine = WithCatalog(session, [&](txn::CatalogView& catalog) {
      return catalog.FindRoutine(schema, type, show.name.table);
    });
  }
  if (routine == nullptr) routine = FindBuiltinRoutine(schema, type, show.name.table);
  const std::string_view word = catalog::RoutineTypeName(type);
  if (routine == nullptr || !context.server.accounts().CanSeeRoutine(session, *routine)) {
    throw MakeError(ErrorCode::kSpDoesNotExist, word, show.name.table);
  }
  const bool function = type == catalog::RoutineType::kFunction;
  const std::string text = routine->CreateText();
  const std::string modes = types::PrintSqlMode(routine->sql_mode);
  ResultRows rows(context.sink, {{function ? "Function" : "Procedure", 64},
                                 {"sql_mode", modes.size()},
                                 DefinitionColumn(function ? "Create Function" : "Create Procedure",
                                                  text, Nulls::kNullable),
                                 {"character_set_client", 32},
                                 {"collation_connection", 32},
                                 {"Database Collation", 32}});
  rows.Add({routine->name, modes, CanSeeRoutineBody(session, *routine) ? ResultCell(text) : nullptr,
            routine->character_set_client, routine->collation_connection,
            routine->database_collation});
  return rows.Finish();
}

exec::StatementResult ShowTriggers(StatementContext& context, const sql::ShowStatement& show) {
  const std::string schema = ResolveShowSchema(context, show.schema);
  RequireVisibleSchema(context, schema);
  return ShowQuery(context, show)
      .Run(fmt::format("SELECT TRIGGER_NAME AS `Trigger`, EVENT_MANIPULATION AS `Event`, "
                       "EVENT_OBJECT_TABLE AS `Table`, ACTION_STATEMENT AS `Statement`, "
                       "ACTION_TIMING AS `Timing`, CREATED AS `Created`, SQL_MODE AS `sql_mode`, "
                       "DEFINER AS `Definer`, CHARACTER_SET_CLIENT AS `character_set_client`, "
                       "COLLATION_CONNECTION AS `collation_connection`, DATABASE_COLLATION AS "
                       "`Database Collation` FROM information_schema.TRIGGERS WHERE "
                       "TRIGGER_SCHEMA = {}",
                       HexLiteral(schema)),
           "Table");
}

exec::StatementResult ShowCreateTrigger(StatementContext& context, const sql::ShowStatement& show) {
  const std::string schema = ResolveShowSchema(context, show.name.schema);
  const std::string_view name = show.name.table;
  return WithCatalog(context.session, [&](txn::CatalogView& catalog) {
    if (!IsVirtualSchema(schema) && catalog.FindSchema(schema) == nullptr)
      throw MakeError(ErrorCode::kBadDbError, schema);
    for (const catalog::TablePtr& table : catalog.ListTables(schema)) {
      for (const catalog::TriggerDef& trigger : table->triggers) {
        if (trigger.name != name) continue;
        // The usual table privilege error would reveal the name of the trigger's table.
        if (!context.server.accounts().WasGranted(context.session, catalog::Privilege::kTrigger,
                                                  schema, table->name))
          throw MakeError(ErrorCode::kSpecificAccessDeniedError, "TRIGGER");
        const std::string text = exec::ShowCreateTrigger(*table, trigger);
        const std::string modes = types::PrintSqlMode(trigger.sql_mode);
        ResultRows rows(context.sink,
                        {{"Trigger", 192},
                         {"sql_mode", modes.size()},
                         DefinitionColumn("SQL Original Statement", text, Nulls::kNullable),
                         {"character_set_client", 32},
                         {"collation_connection", 32},
                         {"Database Collation", 32},
                         {"Created", 22}});
        rows.Add({trigger.name, modes, text, trigger.character_set_client,
                  trigger.collation_connection, DatabaseCollation(catalog, schema),
                  LocalTime(context.session, trigger.created_us, 2)});
        return rows.Finish();
      }
    }
    throw MakeError(ErrorCode::kTrgDoesNotExist);
  });
}

exec::StatementResult ShowEvents(StatementContext& context, const sql::ShowStatement& show) {
  const std::string schema = ResolveShowSchema(context, show.schema);
  if (!IsVirtualSchema(schema)) context.session.RequirePrivilege("EVENT", schema, "", "");
  RequireVisibleSchema(context, schema);
  return ShowQuery(context, show)
      .Run(
          fmt::format("SELECT EVENT_SCHEMA AS `Db`, EVENT_NAME AS `Name`, DEFINER AS `Definer`, "
                      "TIME_ZONE AS `Time zone`, EVENT_TYPE AS `Type`, EXECUTE_AT AS `Execute at`, "
                      "INTERVAL_VALUE AS `Interval value`, INTERVAL_FIELD AS `Interval field`, "
                      "STARTS AS `Starts`, ENDS AS `Ends`, STATUS AS `Status`, ORIGINATOR AS "
                      "`Originator`, CHARACTER_SET_CLIENT AS `character_set_client`, "
                      "COLLATION_CONNECTION AS `collation_connection`, DATABASE_COLLATION AS "
                      "`Database Collation` FROM information_schema.EVENTS WHERE EVENT_SCHEMA = {}",
                      HexLiteral(schema)),
          "Name");
}

exec::StatementResult ShowCreateEvent(StatementContext& context, const sql::ShowStatement& show) {
  const std::string schema = ResolveShowSchema(context, show.name.schema);
  const std::string_view name = show.name.table;
  return WithCatalog(context.session, [&](txn::CatalogView& catalog) {
    context.session.RequirePrivilege("EVENT", schema, "", "");
    for (const catalog::EventPtr& event : catalog.ListEvents(schema)) {
      if (!EqualNames(event->name, name)) continue;
      const std::string text =
          exec::ShowCreateEvent(*event, context.session.settings().engine_version());
      const std::string modes = types::PrintSqlMode(event->sql_mode);
      ResultRows rows(context.sink, {{"Event", 64},
                                     {"sql_mode", modes.size()},
                                     {"time_zone", event->time_zone.size()},
                                     {"Create Event", text.size()},
                                     {"character_set_client", 32},
                                     {"collation_connection", 32},
                                     {"Database Collation", 32}});
      rows.Add({event->name, modes, event->time_zone, text, event->character_set_client,
                event->collation_connection, DatabaseCollation(catalog, schema)});
      return rows.Finish();
    }
    throw MakeError(ErrorCode::kEventDoesNotExist, name);
  });
}

}  // namespace sixfold::server
