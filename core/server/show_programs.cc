// SHOW CREATE TRIGGER and SHOW CREATE EVENT.
#include "core/exec/ddl.h"
#include "core/server/accounts.h"
#include "core/server/result_rows.h"
#include "core/server/server.h"
#include "core/server/statements.h"
#include "core/server/with_catalog.h"
#include "core/types/collation.h"
#include "core/types/error_codes.h"
#include "core/types/names.h"
#include "core/types/sql_error.h"
#include "core/types/sql_mode.h"
#include "core/types/time_zone.h"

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

exec::StatementResult ShowCreateTrigger(StatementContext& context, std::string_view schema,
                                        std::string_view name) {
  return WithCatalog(context.session, [&](txn::CatalogView& catalog) {
    for (const catalog::TablePtr& table : catalog.ListTables(schema)) {
      for (const catalog::TriggerDef& trigger : table->triggers) {
        if (trigger.name != name) continue;
        // Another error would name its table.
        if (!context.server.accounts().WasGranted(context.session, catalog::Privilege::kTrigger,
                                                  schema, table->name))
          throw MakeError(ErrorCode::kSpecificAccessDeniedError, "TRIGGER");
        const std::string text = exec::ShowCreateTrigger(*table, trigger);
        const std::string modes = types::PrintSqlMode(trigger.sql_mode);
        ResultRows rows(context.sink,
                        {{"Trigger", 192},
                         {"sql_mode", modes.size()},
                         DefinitionColumn("SQL Original Statement", text, Nulls::kMayBe),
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

exec::StatementResult ShowCreateEvent(StatementContext& context, std::string_view schema,
                                      std::string_view name) {
  return WithCatalog(context.session, [&](txn::CatalogView& catalog) {
    context.session.RequirePrivilege("EVENT", schema, "", "");
    for (const catalog::EventPtr& event : catalog.ListEvents(schema)) {
      if (!EqualNames(event->name, name)) continue;
      const std::string text = exec::ShowCreateEvent(*event);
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
