// Executes the SHOW statements that describe schemas and list their tables.
#include <map>
#include <optional>

#include "core/engine/sql/printer.h"
#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/constant_expression.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/with_catalog.h"
#include "core/server/instance.h"
#include "core/server/replication/multi_writer/writer_group.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/statements/show/show_query.h"
#include "core/server/statements/show/show_statements.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

/// Returns the column heading with the LIKE pattern appended, if there is one: "Tables_in_d (t%)".
std::string HeadingWithPattern(StatementContext& context, const sql::ShowStatement& show,
                               std::string heading) {
  if (show.like == nullptr) return heading;
  return fmt::format("{} ({})", heading,
                     EvaluateConstant(context.runner, *show.like, context.text).AsText());
}

/// Returns the ORDER BY item that sorts names by their bytes, whatever the column's collation is.
std::string ByteOrderOf(std::string_view column) {
  return fmt::format("CAST({} AS BINARY)", sql::PrintIdentifier(column));
}

/// Returns the only name that a LIKE pattern matches, or nullopt if the pattern has a wildcard.
std::optional<std::string> ExactNameOfPattern(std::string_view pattern) {
  std::string name;
  for (size_t i = 0; i < pattern.size(); ++i) {
    if (pattern[i] == '%' || pattern[i] == '_') return std::nullopt;
    if (pattern[i] == '\\' && i + 1 < pattern.size()) ++i;
    name += pattern[i];
  }
  return name;
}

}  // namespace

exec::StatementResult ShowDatabases(StatementContext& context, const sql::ShowStatement& show) {
  if (context.session.UnsignedVariable("skip_show_database") != 0)
    context.server.accounts().RequireGlobal(context.session, catalog::Privilege::kShowDatabases);
  const std::string column = HeadingWithPattern(context, show, "Database");
  return ShowQuery(context, show)
      .Run(fmt::format("SELECT SCHEMA_NAME AS {} FROM information_schema.SCHEMATA",
                       sql::PrintIdentifier(column)),
           column, ByteOrderOf(column));
}

exec::StatementResult ShowCreateDatabase(StatementContext& context,
                                         const sql::ShowStatement& show) {
  const std::string name(show.name.table);
  ResultRows rows(context.sink, {{"Database", 64}, {"Create Database", 1024}});
  if (IsVirtualSchema(name)) {
    rows.Add({name,
              fmt::format("CREATE DATABASE `{}` /*!40100 DEFAULT CHARACTER SET utf8mb3 */", name)});
    return rows.Finish();
  }
  const catalog::SchemaPtr schema = WithCatalog(
      context.session, [&](txn::CatalogView& catalog) { return catalog.FindSchema(name); });
  Session& session = context.session;
  if (!context.server.accounts().CanSeeSchema(session, name))
    throw MakeError(ErrorCode::kDbaccessDeniedError, session.user(), session.host(), name);
  if (schema == nullptr) throw MakeError(ErrorCode::kBadDbError, name);
  rows.Add({name, exec::ShowCreateSchema(*schema, show.if_not_exists, ShowStyleOf(session))});
  return rows.Finish();
}

exec::StatementResult ShowTables(StatementContext& context, const sql::ShowStatement& show) {
  const std::string schema = ResolveShowSchema(context, show.schema);
  RequireVisibleSchema(context, schema);
  const std::string column = HeadingWithPattern(context, show, "Tables_in_" + schema);
  std::string type = show.full ? ", TABLE_TYPE AS `Table_type`" : "";
  return ShowQuery(context, show)
      .Run(fmt::format("SELECT TABLE_NAME AS {}{} FROM information_schema.TABLES WHERE "
                       "TABLE_SCHEMA = {}",
                       sql::PrintIdentifier(column), type, HexLiteral(schema)),
           column, ByteOrderOf(column));
}

exec::StatementResult ShowTableStatus(StatementContext& context, const sql::ShowStatement& show) {
  const std::string schema = ResolveShowSchema(context, show.schema);
  RequireVisibleSchema(context, schema);
  // Dump programs request one table at a time. Filter by name early, because computing the comment
  // of each view requires planning it.
  std::optional<std::string> only;
  if (show.like != nullptr && !IsVirtualSchema(schema))
    only = ExactNameOfPattern(EvaluateConstant(context.runner, *show.like, context.text).AsText());
  return ShowQuery(context, show)
      .Run(fmt::format(
               "SELECT TABLE_NAME AS `Name`, ENGINE AS `Engine`, VERSION AS `Version`, ROW_FORMAT "
               "AS `Row_format`, TABLE_ROWS AS `Rows`, AVG_ROW_LENGTH AS `Avg_row_length`, "
               "DATA_LENGTH AS `Data_length`, MAX_DATA_LENGTH AS `Max_data_length`, INDEX_LENGTH "
               "AS `Index_length`, DATA_FREE AS `Data_free`, AUTO_INCREMENT AS `Auto_increment`, "
               "CREATE_TIME AS `Create_time`, UPDATE_TIME AS `Update_time`, CHECK_TIME AS "
               "`Check_time`, TABLE_COLLATION AS `Collation`, CHECKSUM AS `Checksum`, "
               "CREATE_OPTIONS AS `Create_options`, TABLE_COMMENT AS `Comment` FROM "
               "information_schema.TABLES WHERE TABLE_SCHEMA = {}{}",
               HexLiteral(schema), only ? " AND TABLE_NAME = " + HexLiteral(*only) : ""),
           "Name", ByteOrderOf("Name"));
}

/// Sixfold never closes tables, so all of them are listed. In_use counts the transactions and LOCK
/// TABLES statements that hold a metadata lock on the table.
exec::StatementResult ShowOpenTables(StatementContext& context, const sql::ShowStatement& show) {
  std::map<FullName, uint64_t> users;
  for (const txn::LockInfo& shown : MonitoredLocks(context.server)) {
    const std::optional<txn::LockedName> name = txn::NameOfLock(shown.lock.low);
    if (name && name->type == "TABLE" && !shown.waiting) ++users[{name->schema, name->name}];
  }
  std::string cases = "WHEN FALSE THEN 0";
  for (const auto& [name, count] : users) {
    cases += fmt::format(" WHEN TABLE_SCHEMA = {} AND TABLE_NAME = {} THEN {}",
                         HexLiteral(name.first), HexLiteral(name.second), count);
  }
  return ShowQuery(context, show)
      .Run(fmt::format(
               "SELECT TABLE_SCHEMA AS `Database`, TABLE_NAME AS `Table`, CASE {} ELSE 0 END "
               "AS `In_use`, 0 AS `Name_locked` FROM information_schema.TABLES WHERE "
               "TABLE_TYPE = 'BASE TABLE'{}",
               cases, show.schema.empty() ? "" : " AND TABLE_SCHEMA = " + HexLiteral(show.schema)),
           "Table");
}

}  // namespace sixfold::server
