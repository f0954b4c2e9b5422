// Executes DESCRIBE and the SHOW statements for the columns, indexes and definition of one table or
// view.
#include <utility>

#include "core/engine/plan/virtual_table.h"
#include "core/engine/txn/catalog/missing_table.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/with_catalog.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/statements/show/show_query.h"
#include "core/server/statements/show/show_statements.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

/// Returns the table and the view with this name, including system tables and views. At least one
/// of them is not null. Throws ER_NO_SUCH_TABLE (1146), ER_BAD_DB_ERROR (1049) or ER_UNKNOWN_TABLE
/// (1109) if there is neither.
std::pair<catalog::TablePtr, catalog::ViewPtr> FindTableAndView(StatementContext& context,
                                                                std::string_view schema,
                                                                std::string_view name) {
  return WithCatalog(context.session, [&](txn::CatalogView& catalog) {
    std::pair<catalog::TablePtr, catalog::ViewPtr> found;
    if (!IsVirtualSchema(schema))
      found = {catalog.FindTable(schema, name), catalog.FindView(schema, name)};
    if (found.first != nullptr || found.second != nullptr) return found;
    const plan::VirtualTables& own = context.server.virtual_tables();
    if (const plan::VirtualTable* table = own.Find(schema, name)) found.first = table->definition();
    found.second = own.FindView(schema, name);
    if (found.first == nullptr && found.second == nullptr)
      txn::ThrowMissingTable(catalog, schema, name);
    return found;
  });
}

/// Returns the canonical name of a table or view; information_schema names may be written in any
/// case. As in MySQL, ER_NO_SUCH_TABLE (1146) takes precedence over ER_TABLEACCESS_DENIED_ERROR
/// (1142).
std::string ResolveTableName(StatementContext& context, std::string_view schema,
                             std::string_view name) {
  const auto [table, view] = FindTableAndView(context, schema, name);
  if (table == nullptr || !table->temporary)
    context.session.RequireTableVisible("SELECT", schema, name);
  return table != nullptr ? table->name : view->name;
}

std::string ColumnsQuery(std::string_view schema, std::string_view table, bool full,
                         std::string_view more) {
  const std::string_view extra_columns =
      full ? ", PRIVILEGES AS `Privileges`, COLUMN_COMMENT AS `Comment`" : "";
  const std::string_view collation = full ? ", COLLATION_NAME AS `Collation`" : "";
  return fmt::format(
      "SELECT COLUMN_NAME AS `Field`, COLUMN_TYPE AS `Type`{}, IS_NULLABLE AS `Null`, COLUMN_KEY "
      "AS `Key`, COLUMN_DEFAULT AS `Default`, EXTRA AS `Extra`{} FROM information_schema.COLUMNS "
      "WHERE TABLE_SCHEMA = {} AND TABLE_NAME = {}{} ORDER BY ORDINAL_POSITION",
      collation, extra_columns, HexLiteral(schema), HexLiteral(table), more);
}

/// Returns true if the object is a view that refers to a missing object. In that case, the warning
/// ER_VIEW_INVALID (1356) has been raised.
bool WarnIfInvalidView(StatementContext& context, std::string_view schema, std::string_view name) {
  Session& session = context.session;
  const bool is_view =
      !IsVirtualSchema(schema) && WithCatalog(session, [&](txn::CatalogView& catalog) {
        return catalog.FindTable(schema, name) == nullptr;
      });
  if (!is_view) return false;
  const uint32_t known = session.diagnostics().total();
  CollectingSink columns;
  context.runner.RunInternal(ColumnsQuery(schema, name, /*full=*/false, ""), columns);
  return columns.rows().empty() && session.diagnostics().total() > known;
}

/// Returns the canonical name like ResolveTableName(), but throws ER_VIEW_INVALID (1356) for an
/// invalid view.
std::string ResolveDescribableTable(StatementContext& context, std::string_view schema,
                                    std::string_view name) {
  std::string table = ResolveTableName(context, schema, name);
  if (WarnIfInvalidView(context, schema, table))
    throw MakeError(ErrorCode::kViewInvalid, schema, table);
  return table;
}

exec::StatementResult SendCreateTable(StatementContext& context, const catalog::TableDef& table,
                                      std::string_view as_written) {
  const bool counts = table.AutoIncrementColumn() >= 0 && !IsVirtualSchema(table.schema);
  const uint64_t next =
      counts ? context.server.instance().transactions()->NextAutoIncrement(table) : 0;
  const std::string text = exec::ShowCreateTable(table, next, ShowStyleOf(context.session));
  ResultRows rows(context.sink, {{"Table", 64}, DefinitionColumn("Create Table", text)});
  rows.Add({std::string(as_written), text});
  return rows.Finish();
}

exec::StatementResult SendCreateView(StatementContext& context, const catalog::ViewDef& view) {
  Session& session = context.session;
  WarnIfInvalidView(context, view.schema, view.name);
  const std::string text =
      exec::ShowCreateView(view, session.current_schema(), ShowStyleOf(session));
  ResultRows rows(context.sink, {{"View", 64},
                                 DefinitionColumn("Create View", text),
                                 {"character_set_client", 32},
                                 {"collation_connection", 32}});
  rows.Add({view.name, text, view.character_set_client, view.collation_connection});
  return rows.Finish();
}

}  // namespace

exec::StatementResult ShowColumns(StatementContext& context, const sql::ShowStatement& show) {
  const std::string schema =
      ResolveShowSchema(context, show.name.schema.empty() ? show.schema : show.name.schema);
  const std::string table = ResolveDescribableTable(context, schema, show.name.table);
  return ShowQuery(context, show).Run(ColumnsQuery(schema, table, show.full, ""), "Field");
}

exec::StatementResult Describe(StatementContext& context, const sql::DescribeStatement& statement) {
  const std::string schema = ResolveShowSchema(context, statement.table.schema);
  const std::string table = ResolveDescribableTable(context, schema, statement.table.table);
  const std::string more = statement.column.empty() ? std::string()
                                                    : fmt::format(" AND COLUMN_NAME LIKE {}",
                                                                  HexLiteral(statement.column));
  return context.runner.RunInternal(ColumnsQuery(schema, table, /*full=*/false, more),
                                    context.sink);
}

exec::StatementResult ShowIndex(StatementContext& context, const sql::ShowStatement& show) {
  const std::string schema =
      ResolveShowSchema(context, show.name.schema.empty() ? show.schema : show.name.schema);
  const std::string table = ResolveTableName(context, schema, show.name.table);
  return ShowQuery(context, show)
      .Run(fmt::format(
               "SELECT TABLE_NAME AS `Table`, NON_UNIQUE AS `Non_unique`, INDEX_NAME AS "
               "`Key_name`, SEQ_IN_INDEX AS `Seq_in_index`, COLUMN_NAME AS `Column_name`, "
               "COLLATION AS `Collation`, CARDINALITY AS `Cardinality`, SUB_PART AS `Sub_part`, "
               "PACKED AS `Packed`, NULLABLE AS `Null`, INDEX_TYPE AS `Index_type`, COMMENT AS "
               "`Comment`, INDEX_COMMENT AS `Index_comment`, IS_VISIBLE AS `Visible`, EXPRESSION "
               "AS `Expression` FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = {} AND "
               "TABLE_NAME = {}",
               HexLiteral(schema), HexLiteral(table)),
           "Key_name");
}

exec::StatementResult ShowCreateTableOrView(StatementContext& context,
                                            const sql::ShowStatement& show) {
  Session& session = context.session;
  const std::string schema = ResolveShowSchema(context, show.name.schema);
  const std::string_view name = show.name.table;
  const bool wants_view = show.show == sql::ShowKind::kCreateView;
  // Check privileges first, so that an unauthorized user cannot learn whether the object exists.
  if (wants_view) {
    session.RequireColumns("SELECT", schema, name, {}, /*wildcard=*/true);
  } else if (!session.resources().HasTemporaryTable(schema, name)) {
    context.server.accounts().RequireOnTable(session, "SHOW", schema, name);
  }
  const auto [table, view] = FindTableAndView(context, schema, name);
  // A temporary table hides a view of the same name, except from SHOW CREATE VIEW.
  if (table != nullptr && !wants_view) return SendCreateTable(context, *table, name);
  if (view == nullptr) throw MakeError(ErrorCode::kWrongObject, schema, name, "VIEW");
  session.RequirePrivilege("SHOW VIEW", schema, name, "");
  session.RequireColumns("SELECT", schema, name, {}, /*wildcard=*/true);
  return SendCreateView(context, *view);
}

}  // namespace sixfold::server
