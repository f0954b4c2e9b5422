// SHOW and DESCRIBE. What information_schema or performance_schema has is shown by a query over it,
// so LIKE, WHERE and privileges work as they do there; the rest is made by hand.
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "core/base/bytes.h"
#include "core/catalog/storage_engines.h"
#include "core/exec/ddl.h"
#include "core/plan/virtual_table.h"
#include "core/server/accounts.h"
#include "core/server/connection.h"
#include "core/server/constant_expression.h"
#include "core/server/instance.h"
#include "core/server/monitor_text.h"
#include "core/server/programs/builtin_routines.h"
#include "core/server/result_rows.h"
#include "core/server/server.h"
#include "core/server/session.h"
#include "core/server/show_privileges.h"
#include "core/server/statement_runner.h"
#include "core/server/statements.h"
#include "core/server/variable_ids.h"
#include "core/server/virtual_table_registry.h"
#include "core/server/with_catalog.h"
#include "core/sql/parser.h"
#include "core/sql/printer.h"
#include "core/txn/catalog_store.h"
#include "core/txn/catalog_view.h"
#include "core/txn/catalog_writer.h"
#include "core/txn/lock_table.h"
#include "core/txn/missing_table.h"
#include "core/txn/transaction_manager.h"
#include "core/types/collation.h"
#include "core/types/error_codes.h"
#include "core/types/names.h"
#include "core/types/sql_error.h"
#include "core/types/sql_mode.h"
#include "storage/client/volume_damage.h"
#include "storage/client/volume_fault.h"

namespace sixfold::server {
namespace {

using sql::ShowKind;
using sql::ShowStatement;

/// By its bytes: names may have letters that the client's character sets have not.
std::string QuotedText(std::string_view text) { return "_utf8mb4 x'" + ToHex(text) + "'"; }

exec::ShowStyle StyleOf(Session& session) {
  return {session.sql_mode(), session.UnsignedVariable("sql_quote_show_create") != 0};
}

/// What stands around the names of accounts and what they have privileges on.
char QuoteOf(const Session& session) {
  return (session.sql_mode() & sql::kModeAnsiQuotes) != 0 ? '"' : '`';
}

/// SHOW as a query: `body` gives the columns; LIKE compares its first column, WHERE may name any.
class ShowQuery {
 public:
  ShowQuery(StatementContext& context, const ShowStatement& show)
      : context_(context), show_(show) {}

  exec::StatementResult Run(const std::string& body, std::string_view like_column,
                            std::string_view order = {}) {
    std::string sql = fmt::format("SELECT * FROM ({}) AS `SHOW`", body);
    if (show_.like != nullptr) {
      const ConstantValue pattern = EvaluateConstant(context_.runner, *show_.like, context_.text);
      sql += fmt::format(" WHERE {} LIKE {}", sql::PrintIdentifier(like_column),
                         QuotedText(pattern.AsText()));
    }
    if (!order.empty()) sql += fmt::format(" ORDER BY {}", order);
    return context_.runner.RunInternal(sql, context_.sink, show_.where);
  }

 private:
  StatementContext& context_;
  const ShowStatement& show_;
};

std::string SchemaOf(StatementContext& context, std::string_view written) {
  std::string schema(written.empty() ? std::string_view(context.session.current_schema())
                                     : written);
  if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  return IsVirtualSchema(schema) ? LowerName(schema) : schema;
}

/// 1049 or 1044: there is no such schema, or none that the session may see.
void RequireVisibleSchema(StatementContext& context, std::string_view schema) {
  if (IsVirtualSchema(schema)) return;
  Session& session = context.session;
  const bool exists = WithCatalog(
      session, [&](txn::CatalogView& catalog) { return catalog.FindSchema(schema) != nullptr; });
  if (!exists) throw MakeError(ErrorCode::kBadDbError, schema);
  context.server.accounts().RequireVisible(session, schema);
}

/// The name a table has: those of information_schema can be written in any case.
std::string ExistingTable(StatementContext& context, std::string_view schema,
                          std::string_view table) {
  const bool exists =
      !IsVirtualSchema(schema) && WithCatalog(context.session, [&](txn::CatalogView& catalog) {
        return catalog.FindTable(schema, table) != nullptr ||
               catalog.FindView(schema, table) != nullptr;
      });
  if (exists) {
    context.session.RequireSight("SELECT", schema, table);
    return std::string(table);
  }
  const plan::VirtualTables& made_up = context.server.virtual_tables();
  if (const plan::VirtualTable* found = made_up.Find(schema, table); found != nullptr)
    return found->definition()->name;
  if (made_up.FindView(schema, table) != nullptr) return std::string(table);
  return WithCatalog(context.session, [&](txn::CatalogView& catalog) -> std::string {
    txn::ThrowMissingTable(catalog, schema, table);
  });
}

/// "Tables_in_d (t%)": with LIKE the pattern is a part of the heading.
std::string HeadingWithPattern(StatementContext& context, const ShowStatement& show,
                               std::string heading) {
  if (show.like == nullptr) return heading;
  return fmt::format("{} ({})", heading,
                     EvaluateConstant(context.runner, *show.like, context.text).AsText());
}

exec::StatementResult ShowTables(StatementContext& context, const ShowStatement& show) {
  const std::string schema = SchemaOf(context, show.schema);
  RequireVisibleSchema(context, schema);
  const std::string column = HeadingWithPattern(context, show, "Tables_in_" + schema);
  std::string type = show.full ? ", TABLE_TYPE AS `Table_type`" : "";
  return ShowQuery(context, show)
      .Run(fmt::format("SELECT TABLE_NAME AS {}{} FROM information_schema.TABLES WHERE "
                       "TABLE_SCHEMA = {}",
                       sql::PrintIdentifier(column), type, QuotedText(schema)),
           column, sql::PrintIdentifier(column));
}

/// The one name that a pattern of LIKE fits; nothing where it has a wildcard.
std::optional<std::string> OnlyNameLike(std::string_view pattern) {
  std::string name;
  for (size_t i = 0; i < pattern.size(); ++i) {
    if (pattern[i] == '%' || pattern[i] == '_') return std::nullopt;
    if (pattern[i] == '\\' && i + 1 < pattern.size()) ++i;
    name += pattern[i];
  }
  return name;
}

exec::StatementResult ShowTableStatus(StatementContext& context, const ShowStatement& show) {
  const std::string schema = SchemaOf(context, show.schema);
  RequireVisibleSchema(context, schema);
  // Dump programs ask for one table after the other, and each view's comment takes a plan.
  std::optional<std::string> only;
  if (show.like != nullptr && !IsVirtualSchema(schema))
    only = OnlyNameLike(EvaluateConstant(context.runner, *show.like, context.text).AsText());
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
               QuotedText(schema), only ? " AND TABLE_NAME = " + QuotedText(*only) : ""),
           "Name", "`Name`");
}

/// No table is ever closed here. It is in use by each transaction or LOCK TABLES that has locked
/// its name.
exec::StatementResult ShowOpenTables(StatementContext& context, const ShowStatement& show) {
  std::map<FullName, uint64_t> users;
  for (const txn::ShownLock& shown : context.server.instance().transactions()->locks().All()) {
    const std::optional<txn::LockedName> name = txn::NameOfLock(shown.lock.low);
    if (name && name->type == "TABLE" && !shown.waiting) ++users[{name->schema, name->name}];
  }
  std::string cases = "WHEN FALSE THEN 0";
  for (const auto& [name, count] : users) {
    cases += fmt::format(" WHEN TABLE_SCHEMA = {} AND TABLE_NAME = {} THEN {}",
                         QuotedText(name.first), QuotedText(name.second), count);
  }
  return ShowQuery(context, show)
      .Run(fmt::format(
               "SELECT TABLE_SCHEMA AS `Database`, TABLE_NAME AS `Table`, CASE {} ELSE 0 END "
               "AS `In_use`, 0 AS `Name_locked` FROM information_schema.TABLES WHERE "
               "TABLE_TYPE = 'BASE TABLE'{}",
               cases, show.schema.empty() ? "" : " AND TABLE_SCHEMA = " + QuotedText(show.schema)),
           "Table");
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
      collation, extra_columns, QuotedText(schema), QuotedText(table), more);
}

/// Whether it is a view that names what is not there; then warning 1356 was given.
bool WarnIfBrokenView(StatementContext& context, std::string_view schema, std::string_view name) {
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

/// ExistingTable(), which has columns: 1356.
std::string DescribedTable(StatementContext& context, std::string_view schema,
                           std::string_view name) {
  std::string table = ExistingTable(context, schema, name);
  if (WarnIfBrokenView(context, schema, table))
    throw MakeError(ErrorCode::kViewInvalid, schema, table);
  return table;
}

exec::StatementResult ShowColumns(StatementContext& context, const ShowStatement& show) {
  const std::string schema =
      SchemaOf(context, show.name.schema.empty() ? show.schema : show.name.schema);
  const std::string table = DescribedTable(context, schema, show.name.table);
  return ShowQuery(context, show).Run(ColumnsQuery(schema, table, show.full, ""), "Field");
}

exec::StatementResult ShowIndex(StatementContext& context, const ShowStatement& show) {
  const std::string schema =
      SchemaOf(context, show.name.schema.empty() ? show.schema : show.name.schema);
  const std::string table = ExistingTable(context, schema, show.name.table);
  return ShowQuery(context, show)
      .Run(fmt::format(
               "SELECT TABLE_NAME AS `Table`, NON_UNIQUE AS `Non_unique`, INDEX_NAME AS "
               "`Key_name`, SEQ_IN_INDEX AS `Seq_in_index`, COLUMN_NAME AS `Column_name`, "
               "COLLATION AS `Collation`, CARDINALITY AS `Cardinality`, SUB_PART AS `Sub_part`, "
               "PACKED AS `Packed`, NULLABLE AS `Null`, INDEX_TYPE AS `Index_type`, COMMENT AS "
               "`Comment`, INDEX_COMMENT AS `Index_comment`, IS_VISIBLE AS `Visible`, EXPRESSION "
               "AS `Expression` FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = {} AND "
               "TABLE_NAME = {}",
               QuotedText(schema), QuotedText(table)),
           "Key_name");
}

/// `what`: "variables" or "status", as a table of performance_schema calls it.
exec::StatementResult ShowNamesAndValues(StatementContext& context, const ShowStatement& show,
                                         std::string_view what) {
  const bool global = show.scope == sql::VariableScope::kGlobal;
  return ShowQuery(context, show)
      .Run(fmt::format("SELECT VARIABLE_NAME AS `Variable_name`, VARIABLE_VALUE AS `Value` FROM "
                       "performance_schema.{}_{}",
                       global ? "global" : "session", what),
           "Variable_name", "`Variable_name`");
}

exec::StatementResult ShowWarnings(StatementContext& context, const ShowStatement& show) {
  ResultRows rows(context.sink, {{"Level", 7}, {"Code", 5, ResultType::kInt}, {"Message", 512}});
  const bool errors_only = show.show == ShowKind::kErrors;
  uint64_t skip = 0;
  uint64_t most = UINT64_MAX;
  if (show.has_limit) {
    if (show.limit.offset != nullptr) {
      skip = EvaluateConstant(context.runner, *show.limit.offset, context.text).AsUint();
    }
    if (show.limit.count != nullptr) {
      most = EvaluateConstant(context.runner, *show.limit.count, context.text).AsUint();
    }
  }
  const auto conditions = context.session.diagnostics().conditions();
  for (const types::Condition& condition : conditions) {
    if (errors_only && condition.severity != types::Severity::kError) continue;
    if (skip > 0) {
      --skip;
      continue;
    }
    if (most-- == 0) break;
    const char* level = condition.severity == types::Severity::kNote      ? "Note"
                        : condition.severity == types::Severity::kWarning ? "Warning"
                                                                          : "Error";
    rows.Add({level, static_cast<uint64_t>(condition.code), condition.message});
  }
  return rows.Finish();
}

exec::StatementResult ShowCount(StatementContext& context, bool errors) {
  ResultRows rows(context.sink, {{errors ? "@@session.error_count" : "@@session.warning_count", 21,
                                  ResultType::kBigInt, Nulls::kMayBe}});
  const types::Diagnostics& diagnostics = context.session.diagnostics();
  rows.Add({static_cast<uint64_t>(errors ? diagnostics.errors() : diagnostics.total())});
  return rows.Finish();
}

exec::StatementResult ShowCreateTableOrView(StatementContext& context, const ShowStatement& show) {
  Session& session = context.session;
  const std::string schema = SchemaOf(context, show.name.schema);
  const std::string table(show.name.table);
  catalog::TablePtr definition;
  catalog::ViewPtr view;
  if (show.show == ShowKind::kCreateTable && !session.HasTemporaryTable(schema, table))
    session.RequireSight("SHOW", schema, table);
  if (IsVirtualSchema(schema)) {
    const plan::VirtualTable* found = context.server.virtual_tables().Find(schema, table);
    if (found != nullptr) definition = found->definition();
  } else {
    std::tie(definition, view) = WithCatalog(session, [&](txn::CatalogView& catalog) {
      return std::pair{catalog.FindTable(schema, table), catalog.FindView(schema, table)};
    });
    // A temporary table hides a view of its name from all but SHOW CREATE VIEW.
    if (view != nullptr && show.show == ShowKind::kCreateView) definition = nullptr;
    if (definition != nullptr) view = nullptr;
  }
  if (view != nullptr) {
    session.RequireColumns("SELECT", schema, table, {}, true);
    session.RequirePrivilege("SHOW VIEW", schema, table, "");
  }
  if (definition == nullptr && view == nullptr) {
    const plan::VirtualTable* made_up = context.server.virtual_tables().Find(schema, table);
    if (made_up != nullptr) definition = made_up->definition();
    if (made_up == nullptr) view = context.server.virtual_tables().FindView(schema, table);
  }
  if (definition == nullptr && view == nullptr) {
    WithCatalog(session, [&](txn::CatalogView& catalog) -> bool {
      txn::ThrowMissingTable(catalog, schema, table);
    });
  }
  if (!session.HasTemporaryTable(schema, table))
    context.server.accounts().RequireOnTable(session, "SHOW", schema, table);
  if (definition != nullptr) {
    if (show.show == ShowKind::kCreateView) {
      throw MakeError(ErrorCode::kWrongObject, schema, table, "VIEW");
    }
    const uint64_t next =
        definition->AutoIncrementColumn() < 0 || IsVirtualSchema(schema)
            ? 0
            : context.server.instance().transactions()->NextAutoIncrement(*definition);
    const std::string text = exec::ShowCreateTable(*definition, next, StyleOf(session));
    ResultRows rows(context.sink, {{"Table", 64}, DefinitionColumn("Create Table", text)});
    rows.Add({table, text});
    return rows.Finish();
  }
  WarnIfBrokenView(context, schema, table);
  const std::string text = exec::ShowCreateView(*view, session.current_schema(), StyleOf(session));
  ResultRows rows(context.sink, {{"View", 64},
                                 DefinitionColumn("Create View", text),
                                 {"character_set_client", 32},
                                 {"collation_connection", 32}});
  rows.Add({table, text, view->character_set_client, view->collation_connection});
  return rows.Finish();
}

exec::StatementResult ShowCreateDatabase(StatementContext& context, const ShowStatement& show) {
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
  if (!context.server.accounts().SeesSchema(session, name))
    throw MakeError(ErrorCode::kDbaccessDeniedError, session.user(), session.host(), name);
  if (schema == nullptr) throw MakeError(ErrorCode::kBadDbError, name);
  rows.Add({name, exec::ShowCreateSchema(*schema, show.if_not_exists, StyleOf(session))});
  return rows.Finish();
}

exec::StatementResult ShowCreateRoutine(StatementContext& context, const ShowStatement& show,
                                        catalog::RoutineType type) {
  Session& session = context.session;
  const std::string schema = SchemaOf(context, show.name.schema);
  catalog::RoutinePtr routine;
  if (!IsVirtualSchema(schema)) {
    routine = WithCatalog(session, [&](txn::CatalogView& catalog) {
      return catalog.FindRoutine(schema, type, show.name.table);
    });
  }
  if (routine == nullptr) routine = BuiltinRoutine(schema, type, show.name.table);
  const std::string_view word = catalog::RoutineTypeName(type);
  if (routine == nullptr || !context.server.accounts().SeesRoutine(session, *routine)) {
    throw MakeError(ErrorCode::kSpDoesNotExist, word, show.name.table);
  }
  const bool function = type == catalog::RoutineType::kFunction;
  const std::string text = routine->CreateText();
  const std::string modes = types::PrintSqlMode(routine->sql_mode);
  ResultRows rows(context.sink, {{function ? "Function" : "Procedure", 64},
                                 {"sql_mode", modes.size()},
                                 DefinitionColumn(function ? "Create Function" : "Create Procedure",
                                                  text, Nulls::kMayBe),
                                 {"character_set_client", 32},
                                 {"collation_connection", 32},
                                 {"Database Collation", 32}});
  rows.Add({routine->name, modes, MaySeeBody(session, *routine) ? ResultCell(text) : nullptr,
            routine->character_set_client, routine->collation_connection,
            routine->database_collation});
  return rows.Finish();
}

catalog::Account AccountFor(StatementContext& context, const ShowStatement& show) {
  Session& session = context.session;
  Accounts& accounts = context.server.accounts();
  const catalog::Account& own = accounts.Bound(session).account;
  if (!show.has_account || show.account.is_current) return own;
  if (show.account.user == own.user && show.account.host == own.host) return own;
  accounts.Require(session, "SELECT", "mysql", "", "");
  const catalog::Account* found = accounts.Current()->Find(show.account.user, show.account.host);
  if (found == nullptr) {
    throw MakeError(ErrorCode::kNonexistingGrant, show.account.user, show.account.host);
  }
  return *found;
}

std::string PlainAccount(const catalog::Account& account) {
  return account.user + "@" + account.host;
}

/// With the privileges of the roles named behind USING, or of those active in the session itself.
exec::StatementResult ShowGrants(StatementContext& context, const ShowStatement& show) {
  Accounts& accounts = context.server.accounts();
  catalog::Account account = AccountFor(context, show);
  account.roles = accounts.GrantedRoles(account);
  std::vector<catalog::AccountName> roles;
  for (const sql::AccountName& role : show.using_roles) {
    roles.emplace_back(role.user, role.host);
    if (account.roles.contains(roles.back())) continue;
    throw MakeError(ErrorCode::kRoleNotGranted, fmt::format("`{}`@`{}`", role.user, role.host),
                    account.Quoted());
  }
  const BoundAccount& own = accounts.Bound(context.session);
  if (!show.has_account || show.account.is_current) roles = own.active_roles;
  const std::string header = "Grants for " + PlainAccount(account);
  ResultRows rows(context.sink, {{header, 1024}});
  for (const std::string& line :
       catalog::ShowGrants(own.set->WithRoles(account, roles), QuoteOf(context.session))) {
    rows.Add({line});
  }
  return rows.Finish();
}

exec::StatementResult ShowEngineStatus(StatementContext& context, const ShowStatement& show) {
  context.server.accounts().RequireGlobal(context.session, catalog::Privilege::kProcess);
  const std::string_view name = show.name.table;
  const catalog::StorageEngine* engine = catalog::FindStorageEngine(name);
  if (engine == nullptr && name != "ALL") throw MakeError(ErrorCode::kUnknownStorageEngine, name);
  ResultRows rows(context.sink, {{"Type", 10}, {"Name", 512}, {"Status", 10}});
  if (engine != nullptr && engine->in_table != "InnoDB") return rows.Finish();  // has none
  rows.Add({"InnoDB", "", MonitorOutput(context.server)});
  return rows.Finish();
}

/// Aurora's two rows (a disk is a protection group, a node a copy of the volume), and what one copy
/// takes.
exec::StatementResult ShowVolumeStatus(StatementContext& context) {
  const auto size = context.server.instance().transactions()->reader().Size();
  if (!size.ok()) throw MakeError(ErrorCode::kUnknownError, ToString(size.status()));
  ResultRows rows(context.sink, {{"Variable_name", 64}, {"Value", 1024}});
  rows.Add({"Disks", std::to_string(size->groups)});
  rows.Add({"Nodes", std::to_string(storage::kVolumeNodes)});
  rows.Add({"Bytes", std::to_string(size->bytes)});
  // Of the copies this instance reads; where they are another host's their daemon's status has it.
  const Instance& instance = context.server.instance();
  const auto damage =
      storage::ReadVolumeDamage(instance.cluster().id, instance.cluster().data_dir, instance.az());
  if (damage.ok()) {
    rows.Add({"Damage_found", std::to_string(damage->found)});
    rows.Add({"Damage_mended", std::to_string(damage->mended)});
  }
  return rows.Finish();
}

exec::StatementResult EmptyResult(StatementContext& context,
                                  std::initializer_list<ResultColumnSpec> columns) {
  ResultRows rows(context.sink, columns);
  return rows.Finish();
}

}  // namespace

exec::StatementResult Show(StatementContext& context, const ShowStatement& show) {
  ShowQuery query(context, show);
  switch (show.show) {
    case ShowKind::kDatabases: {
      const std::string column = HeadingWithPattern(context, show, "Database");
      return query.Run(fmt::format("SELECT SCHEMA_NAME AS {} FROM information_schema.SCHEMATA",
                                   sql::PrintIdentifier(column)),
                       column, sql::PrintIdentifier(column));
    }
    case ShowKind::kTables:
      return ShowTables(context, show);
    case ShowKind::kTableStatus:
      return ShowTableStatus(context, show);
    case ShowKind::kColumns:
      return ShowColumns(context, show);
    case ShowKind::kIndex:
      return ShowIndex(context, show);
    case ShowKind::kVariables:
      return ShowNamesAndValues(context, show, "variables");
    case ShowKind::kStatus:
      return ShowNamesAndValues(context, show, "status");
    case ShowKind::kWarnings:
    case ShowKind::kErrors:
      return ShowWarnings(context, show);
    case ShowKind::kCountErrors:
      return ShowCount(context, true);
    case ShowKind::kCountWarnings:
      return ShowCount(context, false);
    case ShowKind::kCreateTable:
    case ShowKind::kCreateView:
      return ShowCreateTableOrView(context, show);
    case ShowKind::kCreateDatabase:
      return ShowCreateDatabase(context, show);
    case ShowKind::kCharset:
      return query.Run(
          "SELECT CHARACTER_SET_NAME AS `Charset`, DESCRIPTION AS `Description`, "
          "DEFAULT_COLLATE_NAME AS `Default collation`, MAXLEN AS `Maxlen` FROM "
          "information_schema.CHARACTER_SETS",
          "Charset", "`Charset`");
    case ShowKind::kCollation:
      return query.Run(
          "SELECT COLLATION_NAME AS `Collation`, CHARACTER_SET_NAME AS `Charset`, ID AS `Id`, "
          "IS_DEFAULT AS `Default`, IS_COMPILED AS `Compiled`, SORTLEN AS `Sortlen`, "
          "PAD_ATTRIBUTE AS `Pad_attribute` FROM information_schema.COLLATIONS",
          "Collation", "`Collation`");
    case ShowKind::kEngines:
      return query.Run(
          "SELECT ENGINE AS `Engine`, SUPPORT AS `Support`, COMMENT AS `Comment`, TRANSACTIONS AS "
          "`Transactions`, XA AS `XA`, SAVEPOINTS AS `Savepoints` FROM "
          "information_schema.ENGINES",
          "Engine");
    case ShowKind::kPlugins:
      return query.Run(
          "SELECT PLUGIN_NAME AS `Name`, PLUGIN_STATUS AS `Status`, PLUGIN_TYPE AS `Type`, "
          "PLUGIN_LIBRARY AS `Library`, PLUGIN_LICENSE AS `License` FROM "
          "information_schema.PLUGINS",
          "Name");
    case ShowKind::kProcesslist: {
      const std::string_view info = show.full ? "INFO" : "LEFT(INFO, 100)";
      return query.Run(
          fmt::format("SELECT ID AS `Id`, USER AS `User`, HOST AS `Host`, DB AS `db`, COMMAND AS "
                      "`Command`, TIME AS `Time`, STATE AS `State`, {} AS `Info` FROM "
                      "information_schema.PROCESSLIST",
                      info),
          "Id", "`Id`");
    }
    case ShowKind::kGrants:
      return ShowGrants(context, show);
    case ShowKind::kCreateUser: {
      const catalog::Account account = AccountFor(context, show);
      const std::string header = "CREATE USER for " + PlainAccount(account);
      ResultRows rows(context.sink, {{header, 256}});
      rows.Add({catalog::ShowCreateUser(
          account, context.session.UnsignedVariable("print_identified_with_as_hex") != 0,
          QuoteOf(context.session))});
      return rows.Finish();
    }
    case ShowKind::kPrivileges:
      return ShowPrivileges(context.sink);
    case ShowKind::kEngine:
      return ShowEngineStatus(context, show);
    case ShowKind::kTriggers:
      RequireVisibleSchema(context, SchemaOf(context, show.schema));
      return query.Run(
          fmt::format("SELECT TRIGGER_NAME AS `Trigger`, EVENT_MANIPULATION AS `Event`, "
                      "EVENT_OBJECT_TABLE AS `Table`, ACTION_STATEMENT AS `Statement`, "
                      "ACTION_TIMING AS `Timing`, CREATED AS `Created`, SQL_MODE AS `sql_mode`, "
                      "DEFINER AS `Definer`, CHARACTER_SET_CLIENT AS `character_set_client`, "
                      "COLLATION_CONNECTION AS `collation_connection`, DATABASE_COLLATION AS "
                      "`Database Collation` FROM information_schema.TRIGGERS WHERE "
                      "TRIGGER_SCHEMA = {}",
                      QuotedText(SchemaOf(context, show.schema))),
          "Table");
    case ShowKind::kEvents:
      if (const std::string schema = SchemaOf(context, show.schema); !IsVirtualSchema(schema))
        context.session.RequirePrivilege("EVENT", schema, "", "");
      RequireVisibleSchema(context, SchemaOf(context, show.schema));
      return query.Run(
          fmt::format("SELECT EVENT_SCHEMA AS `Db`, EVENT_NAME AS `Name`, DEFINER AS `Definer`, "
                      "TIME_ZONE AS `Time zone`, EVENT_TYPE AS `Type`, EXECUTE_AT AS `Execute at`, "
                      "INTERVAL_VALUE AS `Interval value`, INTERVAL_FIELD AS `Interval field`, "
                      "STARTS AS `Starts`, ENDS AS `Ends`, STATUS AS `Status`, ORIGINATOR AS "
                      "`Originator`, CHARACTER_SET_CLIENT AS `character_set_client`, "
                      "COLLATION_CONNECTION AS `collation_connection`, DATABASE_COLLATION AS "
                      "`Database Collation` FROM information_schema.EVENTS WHERE EVENT_SCHEMA = {}",
                      QuotedText(SchemaOf(context, show.schema))),
          "Name");
    case ShowKind::kProcedureStatus:
    case ShowKind::kFunctionStatus:
      return query.Run(
          fmt::format("SELECT ROUTINE_SCHEMA AS `Db`, ROUTINE_NAME AS `Name`, ROUTINE_TYPE AS "
                      "`Type`, DEFINER AS `Definer`, LAST_ALTERED AS `Modified`, CREATED AS "
                      "`Created`, SECURITY_TYPE AS `Security_type`, ROUTINE_COMMENT AS `Comment`, "
                      "CHARACTER_SET_CLIENT AS `character_set_client`, COLLATION_CONNECTION AS "
                      "`collation_connection`, DATABASE_COLLATION AS `Database Collation` FROM "
                      "information_schema.ROUTINES WHERE ROUTINE_TYPE = '{}'",
                      show.show == ShowKind::kProcedureStatus ? "PROCEDURE" : "FUNCTION"),
          "Name");
    case ShowKind::kOpenTables:
      return ShowOpenTables(context, show);
    case ShowKind::kProfiles:
      return ShowProfiles(context);
    case ShowKind::kProfile:
      return ShowProfile(context, show);
    case ShowKind::kBinaryLogs:
      throw MakeError(ErrorCode::kNoBinaryLogging);
    case ShowKind::kMasterStatus:
      return EmptyResult(context, {{"File", 512},
                                   {"Position", 21, ResultType::kBigInt},
                                   {"Binlog_Do_DB", 255},
                                   {"Binlog_Ignore_DB", 255},
                                   {"Executed_Gtid_Set"}});
    case ShowKind::kReplicas:
      return EmptyResult(context, {{"Server_Id", 11, ResultType::kInt},
                                   {"Host", 255},
                                   {"Port", 8, ResultType::kInt},
                                   {"Source_Id", 11, ResultType::kInt},
                                   {"Replica_UUID", 36}});
    case ShowKind::kReplicaStatus:
      return EmptyResult(context, {{"Replica_IO_State"}});
    case ShowKind::kCreateProcedure:
      return ShowCreateRoutine(context, show, catalog::RoutineType::kProcedure);
    case ShowKind::kCreateFunction:
      return ShowCreateRoutine(context, show, catalog::RoutineType::kFunction);
    case ShowKind::kCreateTrigger:
      return ShowCreateTrigger(context, SchemaOf(context, show.name.schema), show.name.table);
    case ShowKind::kCreateEvent:
      return ShowCreateEvent(context, SchemaOf(context, show.name.schema), show.name.table);
    case ShowKind::kBinlogEvents:
    case ShowKind::kRelaylogEvents:
      return EmptyResult(context, {{"Log_name", 20},
                                   {"Pos", 12, ResultType::kBigInt},
                                   {"Event_type", 20},
                                   {"Server_id", 11, ResultType::kInt},
                                   {"End_log_pos", 12, ResultType::kBigInt},
                                   {"Info", 20}});
    case ShowKind::kFunctionCode:
    case ShowKind::kProcedureCode:
      break;
    case ShowKind::kVolumeStatus:
      return ShowVolumeStatus(context);
  }
  throw MakeError(ErrorCode::kNotSupportedYet, "this SHOW statement");
}

exec::StatementResult Describe(StatementContext& context, const sql::DescribeStatement& statement) {
  const std::string schema = SchemaOf(context, statement.table.schema);
  const std::string table = DescribedTable(context, schema, statement.table.table);
  const std::string more = statement.column.empty() ? std::string()
                                                    : fmt::format(" AND COLUMN_NAME LIKE {}",
                                                                  QuotedText(statement.column));
  return context.runner.RunInternal(ColumnsQuery(schema, table, /*full=*/false, more),
                                    context.sink);
}

}  // namespace sixfold::server
