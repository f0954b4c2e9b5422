// information_schema.TRIGGERS and EVENTS.
#include "core/base/versions/version_differences.h"
#include "core/engine/exec/ddl.h"
#include "core/engine/sql/printer.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"
#include "core/server/auth/accounts.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr Column kTriggers[] = {{"TRIGGER_CATALOG"},
                                {"TRIGGER_SCHEMA"},
                                {"TRIGGER_NAME"},
                                {"EVENT_MANIPULATION", Type::kText, 6},
                                {"EVENT_OBJECT_CATALOG"},
                                {"EVENT_OBJECT_SCHEMA"},
                                {"EVENT_OBJECT_TABLE"},
                                {"ACTION_ORDER", Type::kUint},
                                {"ACTION_CONDITION", Type::kText, 1},
                                {"ACTION_STATEMENT", Type::kLongText},
                                {"ACTION_ORIENTATION", Type::kText, 3},
                                {"ACTION_TIMING", Type::kText, 6},
                                {"ACTION_REFERENCE_OLD_TABLE", Type::kText, 1},
                                {"ACTION_REFERENCE_NEW_TABLE", Type::kText, 1},
                                {"ACTION_REFERENCE_OLD_ROW", Type::kText, 3},
                                {"ACTION_REFERENCE_NEW_ROW", Type::kText, 3},
                                {"CREATED", Type::kDatetime2},
                                {"SQL_MODE", Type::kText, 520},
                                {"DEFINER", Type::kText, 288},
                                {"CHARACTER_SET_CLIENT"},
                                {"COLLATION_CONNECTION"},
                                {"DATABASE_COLLATION"}};

constexpr Column kEvents[] = {{"EVENT_CATALOG"},
                              {"EVENT_SCHEMA"},
                              {"EVENT_NAME"},
                              {"DEFINER", Type::kText, 288},
                              {"TIME_ZONE"},
                              {"EVENT_BODY", Type::kText, 3},
                              {"EVENT_DEFINITION", Type::kLongText},
                              {"EVENT_TYPE", Type::kText, 9},
                              {"EXECUTE_AT", Type::kDatetime},
                              {"INTERVAL_VALUE", Type::kText, 256},
                              {"INTERVAL_FIELD", Type::kText, 18},
                              {"SQL_MODE", Type::kText, 520},
                              {"STARTS", Type::kDatetime},
                              {"ENDS", Type::kDatetime},
                              {"STATUS", Type::kText, 18},
                              {"ON_COMPLETION", Type::kText, 12},
                              {"CREATED", Type::kDatetime},
                              {"LAST_ALTERED", Type::kDatetime},
                              {"LAST_EXECUTED", Type::kDatetime},
                              {"EVENT_COMMENT", Type::kText, 2048},
                              {"ORIGINATOR", Type::kUint},
                              {"CHARACTER_SET_CLIENT"},
                              {"COLLATION_CONNECTION"},
                              {"DATABASE_COLLATION"}};

/// Calls `visit(schema, catalog)` for each stored schema that the session can see, or only for
/// `wanted` if that is not empty.
template <typename Visit>
void ForEachSchema(Session& session, std::string_view wanted, Visit visit) {
  txn::CatalogView& catalog = session.transaction().catalog();
  const auto consider = [&](const catalog::SchemaPtr& schema) {
    if (schema != nullptr && session.server().accounts().CanSeeSchema(session, schema->name)) {
      visit(*schema, catalog);
    }
  };
  if (!wanted.empty()) return consider(catalog.FindSchema(wanted));
  for (const catalog::SchemaPtr& schema : catalog.ListSchemas()) consider(schema);
}

bool HasPrivilege(Session& session, catalog::Privilege privilege, std::string_view schema,
                  std::string_view table) {
  const BoundAccount& bound = session.server().accounts().Bound(session);
  return bound.set->Has(bound.account, bound.active_roles, privilege, schema, table, "");
}

/// Returns the trigger's position among the table's triggers with the same timing and event,
/// counted from 1.
uint64_t ActionOrder(const catalog::TableDef& table, const catalog::TriggerDef& trigger) {
  uint64_t order = 1;
  for (const catalog::TriggerDef& other : table.triggers) {
    if (&other == &trigger) break;
    if (other.time == trigger.time && other.event == trigger.event) ++order;
  }
  return order;
}

void FillTrigger(Session& session, const catalog::SchemaDef& schema, const catalog::TableDef& table,
                 const catalog::TriggerDef& trigger, VirtualRow& row) {
  row.Text("def").Text(schema.name).Text(trigger.name);
  row.Text(catalog::TriggerEventName(trigger.event)).Text("def").Text(schema.name);
  row.Text(table.name).Uint(ActionOrder(table, trigger)).Null().Text(trigger.body).Text("ROW");
  row.Text(catalog::TriggerTimeName(trigger.time)).Null().Null().Text("OLD").Text("NEW");
  constexpr int64_t kHundredthUs = 10'000;
  row.Datetime(LocalDatetimeOfMicros(session, trigger.created_us / kHundredthUs * kHundredthUs));
  row.Text(types::PrintSqlMode(trigger.sql_mode)).Text(trigger.definer);
  row.Text(trigger.character_set_client).Text(trigger.collation_connection);
  row.Text(schema.collation->name);
  row.Send();
}

void FillTriggers(Session& session, const VirtualHints& hints, VirtualRow& row) {
  const std::string_view wanted = hints.Get("EVENT_OBJECT_TABLE");
  ForEachSchema(
      session, hints.Get("TRIGGER_SCHEMA"),
      [&](const catalog::SchemaDef& schema, txn::CatalogView& catalog) {
        for (const catalog::TablePtr& table : catalog.ListTables(schema.name)) {
          if (table->triggers.empty() || (!wanted.empty() && table->name != wanted)) continue;
          if (!HasPrivilege(session, catalog::Privilege::kTrigger, schema.name, table->name))
            continue;
          for (const catalog::TriggerDef& trigger : table->triggers) {
            FillTrigger(session, schema, *table, trigger, row);
          }
        }
      });
}

void DatetimeOrNull(Session& session, int64_t us, VirtualRow& row) {
  us == 0 ? row.Null() : row.Datetime(LocalDatetime(session, us / types::kMicrosPerSecond));
}

/// Appends `us` as a DATETIME in the event's time zone, or NULL if it is 0.
void ScheduledOrNull(const catalog::EventDef& event, int64_t us, VirtualRow& row) {
  if (us == 0) {
    row.Null();
    return;
  }
  const types::TimeZone* zone = types::TimeZone::Find(event.time_zone);
  const int64_t packed = types::DatetimeFromUnixMicros(us);
  row.Datetime(zone == nullptr ? packed : zone->TimestampToLocal(packed));
}

void FillEvent(Session& session, const catalog::SchemaDef& schema, const catalog::EventDef& event,
               VirtualRow& row) {
  const std::string_view statuses[] = {
      "ENABLED", "DISABLED",
      ValueIn(session.settings().engine_version(), "status of a replicated event")};
  const bool once = event.at_us != 0;
  row.Text("def").Text(schema.name).Text(event.name).Text(event.definer).Text(event.time_zone);
  row.Text("SQL").Text(event.body).Text(once ? "ONE TIME" : "RECURRING");
  ScheduledOrNull(event, event.at_us, row);
  if (once) {
    row.Null().Null();
  } else {
    const bool composite = types::IsCompositeUnit(event.unit);
    row.Text(composite ? "'" + event.every + "'" : event.every);
    row.Text(sql::IntervalUnitName(static_cast<sql::IntervalUnit>(event.unit)));
  }
  row.Text(types::PrintSqlMode(event.sql_mode));
  ScheduledOrNull(event, event.starts_us, row);
  ScheduledOrNull(event, event.ends_us, row);
  row.Text(statuses[static_cast<size_t>(event.status)]);
  row.Text(event.preserve ? "PRESERVE" : "NOT PRESERVE");
  DatetimeOrNull(session, event.created_us, row);
  DatetimeOrNull(session, event.altered_us, row);
  DatetimeOrNull(session, session.transaction().catalog().EventRun(event), row);
  row.Text(event.comment).Uint(session.UnsignedVariable("server_id"));
  row.Text(event.character_set_client).Text(event.collation_connection);
  row.Text(schema.collation->name);
  row.Send();
}

void FillEvents(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachSchema(session, hints.Get("EVENT_SCHEMA"),
                [&](const catalog::SchemaDef& schema, txn::CatalogView& catalog) {
                  if (!HasPrivilege(session, catalog::Privilege::kEvent, schema.name, "")) return;
                  for (const catalog::EventPtr& event : catalog.ListEvents(schema.name)) {
                    FillEvent(session, schema, *event, row);
                  }
                });
}

constexpr VirtualTableSpec kProgramTables[] = {
    {"information_schema", "TRIGGERS", kTriggers, FillTriggers},
    {"information_schema", "EVENTS", kEvents, FillEvents},
};

}  // namespace

std::span<const VirtualTableSpec> ProgramInformation() { return kProgramTables; }

}  // namespace sixfold::server
