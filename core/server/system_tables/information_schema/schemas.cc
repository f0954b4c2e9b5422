// information_schema.SCHEMATA, TABLES and VIEWS. An account sees only the objects on which it has
// some privilege.
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

#include "core/engine/exec/ddl.h"
#include "core/engine/exec/statement.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/server/instance.h"
#include "core/server/system_tables/size_estimates.h"
#include "core/server/system_tables/visible_tables.h"

namespace sixfold::server {
namespace {

using catalog::TableDef;
using Column = VirtualColumn;
using Type = VirtualColumn::Type;

// ---- SCHEMATA ----

constexpr Column kSchemata[] = {{"CATALOG_NAME", Type::kText, 64, false},
                                {"SCHEMA_NAME", Type::kText, 64, false},
                                {"DEFAULT_CHARACTER_SET_NAME", Type::kText, 64, false},
                                {"DEFAULT_COLLATION_NAME", Type::kText, 64, false},
                                {"SQL_PATH", Type::kText, 1},
                                {"DEFAULT_ENCRYPTION", Type::kText, 3, false}};

void FillSchemata(Session& session, const VirtualHints& hints, VirtualRow& row) {
  for (const std::string& name : SchemaNames(session, hints.Get("SCHEMA_NAME"))) {
    const types::Collation* collation = &types::kUtf8mb3Collation;
    bool encrypted = false;
    if (!IsVirtualSchema(name)) {
      const catalog::SchemaPtr schema = CatalogOf(session).FindSchema(name);
      if (schema == nullptr) continue;
      collation = schema->collation;
      encrypted = schema->encrypted;
    }
    row.Text("def").Text(name).Text(collation->charset->name).Text(collation->name).Null();
    row.Text(encrypted ? "YES" : "NO");
    row.Send();
  }
}

// ---- TABLES ----

constexpr Column kTables[] = {{"TABLE_CATALOG", Type::kText, 64, false},
                              {"TABLE_SCHEMA", Type::kText, 64, false},
                              {"TABLE_NAME", Type::kText, 64, false},
                              {"TABLE_TYPE", Type::kText, 64, false},
                              {"ENGINE", Type::kText, 64},
                              {"VERSION", Type::kInt32},
                              {"ROW_FORMAT", Type::kText, 10},
                              {"TABLE_ROWS", Type::kUint},
                              {"AVG_ROW_LENGTH", Type::kUint},
                              {"DATA_LENGTH", Type::kUint},
                              {"MAX_DATA_LENGTH", Type::kUint},
                              {"INDEX_LENGTH", Type::kUint},
                              {"DATA_FREE", Type::kUint},
                              {"AUTO_INCREMENT", Type::kUint},
                              {"CREATE_TIME", Type::kDatetime},
                              {"UPDATE_TIME", Type::kDatetime},
                              {"CHECK_TIME", Type::kDatetime},
                              {"TABLE_COLLATION", Type::kText, 64},
                              {"CHECKSUM", Type::kInt},
                              {"CREATE_OPTIONS", Type::kText, 256},
                              {"TABLE_COMMENT", Type::kLongText}};

/// Returns the CREATE_OPTIONS column: the explicitly specified table options. Their order differs
/// from that of SHOW CREATE TABLE.
std::string CreateOptions(const TableDef& table) {
  constexpr std::string_view kNames[] = {
      "max_rows",           "min_rows",          "avg_row_length",  "row_format",
      "stats_sample_pages", "stats_auto_recalc", "KEY_BLOCK_SIZE",  "stats_persistent",
      "pack_keys",          "checksum",          "delay_key_write", "ENCRYPTION"};
  std::vector<std::string> written = absl::StrSplit(table.create_options, ' ');
  if (!table.row_format.empty()) written.push_back("ROW_FORMAT=" + table.row_format);
  std::vector<std::string> shown;
  for (const std::string_view name : kNames) {
    for (const std::string& option : written) {
      const size_t end = option.find('=');
      if (end == std::string::npos || !EqualNames(option.substr(0, end), name)) continue;
      shown.push_back(std::string(name) + option.substr(end));
    }
  }
  if (table.partitioning.active()) shown.push_back("partitioned");
  return absl::StrJoin(shown, " ");
}

void FillBaseTable(Session& session, const TableDef& table, const VirtualHints& hints,
                   VirtualRow& row) {
  row.Text("def").Text(table.schema).Text(table.name).Text("BASE TABLE");
  std::string format = LowerName(table.row_format.empty() ? "Dynamic" : table.row_format);
  format[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(format[0])));
  row.Text(table.engine).Int(10).Text(format);
  AppendSizes(session, table, hints, row);
  if (table.AutoIncrementColumn() >= 0 && hints.Reads("AUTO_INCREMENT")) {
    row.Uint(session.server().instance().transactions()->NextAutoIncrement(table));
  } else {
    row.Null();
  }
  row.Datetime(LocalDatetime(session, table.create_time_s)).Null().Null();
  row.TextOrNull(table.collation == nullptr ? "" : table.collation->name).Null();
  row.Text(hints.Reads("CREATE_OPTIONS") ? CreateOptions(table) : "").Text(table.comment);
  row.Send();
}

/// Returns the TABLE_COMMENT of a view: "VIEW", or the error message if the view is invalid, which
/// is also added as a warning. The view is not validated while table locks are in use on this
/// instance, because that could wait for them.
std::string ViewComment(Session& session, const catalog::ViewDef& view) {
  if (view.version == 0 || session.transaction().TableLocksInUse()) return "VIEW";
  try {
    WithPlan(session, QueryOver(view.schema, view.name), [](const exec::PreparedStatement&) {});
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code())) throw;
    if (error.code() != ErrorCode::kViewInvalid) return "VIEW";
    session.diagnostics().Add(types::Severity::kWarning, error);
    return error.message();
  }
  return "VIEW";
}

void FillTables(Session& session, const VirtualHints& hints, VirtualRow& row) {
  const NameFilter schema = hints.Names("TABLE_SCHEMA");
  const NameFilter name = hints.Names("TABLE_NAME");
  ForEachTable(session, schema, name, [&](const TableDef& table, bool is_virtual) {
    if (!is_virtual) return FillBaseTable(session, table, hints, row);
    row.Text("def").Text(table.schema).Text(table.name).Text("SYSTEM VIEW").Null().Int(10);
    row.Nulls(13).Text("").Text("");
    row.Send();
  });
  ForEachView(session, schema, name, [&](const catalog::ViewDef& view) {
    row.Text("def").Text(view.schema).Text(view.name).Text("VIEW").Nulls(16);
    row.Text(hints.Reads("TABLE_COMMENT") ? ViewComment(session, view) : "").Send();
  });
}

// ---- VIEWS ----

constexpr Column kViews[] = {{"TABLE_CATALOG", Type::kText, 64, false},
                             {"TABLE_SCHEMA", Type::kText, 64, false},
                             {"TABLE_NAME", Type::kText, 64, false},
                             {"VIEW_DEFINITION", Type::kLongText},
                             {"CHECK_OPTION", Type::kText, 8},
                             {"IS_UPDATABLE", Type::kText, 3},
                             {"DEFINER", Type::kText, 288},
                             {"SECURITY_TYPE", Type::kText, 7},
                             {"CHARACTER_SET_CLIENT", Type::kText, 64, false},
                             {"COLLATION_CONNECTION", Type::kText, 64, false}};

void FillViews(Session& session, const VirtualHints& hints, VirtualRow& row) {
  ForEachView(session, hints.Names("TABLE_SCHEMA"), hints.Names("TABLE_NAME"),
              [&](const catalog::ViewDef& view) {
                row.Text("def").Text(view.schema).Text(view.name);
                row.Text(session.server().accounts().CanSeeViewDefinition(session, view)
                             ? view.select_text
                             : "");
                row.Text(view.check_option.empty() ? "NONE" : view.check_option);
                row.Text(exec::IsUpdatableView(view, CatalogOf(session)) ? "YES" : "NO");
                row.Text(view.definer).Text(view.security_invoker ? "INVOKER" : "DEFINER");
                row.Text(view.character_set_client).Text(view.collation_connection).Send();
              });
}

constexpr VirtualTableSpec kSchemaTables[] = {
    {kInformationSchema, "SCHEMATA", kSchemata, FillSchemata},
    {kInformationSchema, "TABLES", kTables, FillTables},
    {kInformationSchema, "VIEWS", kViews, FillViews},
};

}  // namespace

std::span<const VirtualTableSpec> SchemaInformation() { return kSchemaTables; }

}  // namespace sixfold::server
