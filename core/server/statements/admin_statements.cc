// Executes USE, KILL, savepoint statements, table maintenance statements and SET ROLE.
#include "core/base/log.h"
#include "core/exec/statement.h"
#include "core/plan/virtual_table.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/dispatch/constant_expression.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/dispatch/with_catalog.h"
#include "core/server/instance.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/mysql/connection.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/system_tables/visible_tables.h"
#include "core/txn/lock/table_locks.h"
#include "core/txn/transaction.h"
#include "core/types/error/error_classes.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"
#include "core/types/text/collation.h"

namespace sixfold::server {
namespace {

using sql::Statement;

bool EqualsIgnoringCase(std::string_view a, std::string_view b) {
  return types::EqualsIgnoreAsciiCase(a, b);
}

std::string_view MaintenanceName(sql::MaintainKind kind) {
  switch (kind) {
    case sql::MaintainKind::kAnalyze:
      return "analyze";
    case sql::MaintainKind::kCheck:
      return "check";
    case sql::MaintainKind::kChecksum:
      return "checksum";
    case sql::MaintainKind::kOptimize:
      return "optimize";
    case sql::MaintainKind::kRepair:
      return "repair";
  }
  return "";
}

/// Returns true if the view's query can no longer be planned, for example because a table is
/// missing.
bool IsInvalidView(Session& session, const catalog::ViewDef& view) {
  try {
    WithPlan(session, QueryOver(view.schema, view.name), [](const exec::PreparedStatement&) {});
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code()) || IsAccessDenied(error.code())) throw;
    return true;
  }
  return false;
}

/// The object that a table maintenance statement names.
struct MaintenanceTarget {
  bool exists = false;
  bool is_view = false;
  bool is_myisam = false;        // Declared as MyISAM, for which MySQL gives different results.
  bool is_invalid_view = false;  // A view whose definition is no longer valid.
};

MaintenanceTarget FindMaintenanceTarget(Session& session, txn::CatalogView& catalog,
                                        const std::string& schema, std::string_view name) {
  if (const catalog::TablePtr table = catalog.FindTable(schema, name); table != nullptr)
    return {.exists = true, .is_myisam = table->engine == "MyISAM"};
  if (const catalog::ViewPtr view = catalog.FindView(schema, name); view != nullptr)
    return {.exists = true, .is_view = true, .is_invalid_view = IsInvalidView(session, *view)};
  return {.exists = session.virtual_tables().Has(schema, name)};
}

void RequireMaintenancePrivileges(Session& session, sql::MaintainKind kind, std::string_view schema,
                                  std::string_view table) {
  if (session.resources().HasTemporaryTable(schema, table)) return;
  if (kind == sql::MaintainKind::kCheck)
    return session.server().accounts().RequireOnTable(session, "SELECT", schema, table);
  session.RequirePrivilege("SELECT", schema, table, "");
  if (!IsVirtualSchema(schema)) session.RequirePrivilege("INSERT", schema, table, "");
}

/// Returns the error message if the session's table locks forbid maintenance of the table, or an
/// empty string if they allow it.
std::string TableLockError(Session& session, std::string_view schema, std::string_view table,
                           sql::MaintainKind kind) {
  if (!session.resources().HasLockedTables() ||
      session.resources().HasTemporaryTable(schema, table))
    return {};
  const txn::Transaction::NamedTable named{schema, table, table};
  const bool reads = kind == sql::MaintainKind::kCheck || kind == sql::MaintainKind::kAnalyze;
  try {
    if (reads) session.resources().table_locks()->CheckNamed(std::span(&named, 1));
    if (!reads) session.resources().table_locks()->CheckChanged(schema, table);
  } catch (const SqlError& error) {
    const ErrorCode code = error.code();
    if (code != ErrorCode::kTableNotLocked && code != ErrorCode::kTableNotLockedForWrite &&
        code != ErrorCode::kCantUpdateWithReadlock)
      throw;
    return error.message();
  }
  return {};
}

}  // namespace

exec::StatementResult Savepoints(StatementContext& context, const Statement& tree) {
  Session& session = context.session;
  txn::Transaction* open = session.transaction_state().current();
  if (tree.kind == Statement::Kind::kSavepoint) {
    // Outside a transaction a savepoint ends with its own statement.
    if (open == nullptr && session.settings().autocommit()) return {};
    session.OpenTransaction(/*explicitly=*/!context.runner.bracket().in_function())
        .Savepoint(sql::As<sql::SavepointStatement>(tree).name);
    session.counters().Add(Counted::kHandlerSavepoints);
    return {};
  }
  const std::string_view name = tree.kind == Statement::Kind::kRollbackToSavepoint
                                    ? sql::As<sql::RollbackToSavepointStatement>(tree).name
                                    : sql::As<sql::ReleaseSavepointStatement>(tree).name;
  if (open == nullptr) throw MakeError(ErrorCode::kSpDoesNotExist, "SAVEPOINT", name);
  if (tree.kind == Statement::Kind::kRollbackToSavepoint) {
    open->RollbackToSavepoint(name);
    session.counters().Add(Counted::kHandlerSavepointRollbacks);
    WarnAboutTemporaryTables(session);
  } else {
    open->ReleaseSavepoint(name);
  }
  return {};
}

void UseSchema(Session& session, std::string_view schema) {
  if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  for (std::string_view virtual_schema : {"information_schema", "performance_schema"}) {
    if (EqualsIgnoringCase(schema, virtual_schema)) {
      return session.SetSchema(std::string(virtual_schema), &types::kUtf8mb3Collation);
    }
  }
  const catalog::SchemaPtr found =
      WithCatalog(session, [&](txn::CatalogView& view) { return view.FindSchema(schema); });
  if (!session.server().accounts().CanSeeSchema(session, schema)) {
    const catalog::Account& account = session.security().bound_account()->account;
    throw MakeError(ErrorCode::kDbaccessDeniedError, account.user, account.host, schema);
  }
  if (found == nullptr) throw MakeError(ErrorCode::kBadDbError, schema);
  session.SetSchema(std::string(schema), found->collation);
}

bool TruncateSummaryTable(StatementRunner& runner, const sql::TruncateTableStatement& statement) {
  Session& session = runner.session();
  const sql::TableName& name = statement.table;
  const std::string schema(name.schema.empty() ? session.current_schema() : name.schema);
  if (!CanTruncateVirtualTable(session, schema, name.table)) return false;
  runner.committer().CommitAndWait();  // Every TRUNCATE commits implicitly.
  TruncateVirtualTable(session, schema, name.table);
  return true;
}

exec::StatementResult Kill(StatementContext& context, const sql::KillStatement& statement) {
  const auto number = EvaluateConstant(context.runner, *statement.id, context.text);
  const ConnectionId id{number.AsUint()};
  const KillKind kind = statement.query_only ? KillKind::kQuery : KillKind::kConnection;
  bool found = false;
  bool same_user = false;
  context.server.connections().ForEachSession([&](Session& other, bool /*logged_in*/) {
    if (other.connection_id() != id) return;
    found = true;
    same_user = other.activity().Describe().user == context.session.user();
  });
  if (!found) throw MakeError(ErrorCode::kNoSuchThread, id.value());
  if (!same_user && !context.server.accounts().IsAdministrator(context.session)) {
    throw MakeError(ErrorCode::kKillDeniedError, id.value());
  }
  context.server.connections().Kill(id, kind);
  if (id == context.session.connection_id()) throw MakeError(ErrorCode::kQueryInterrupted);
  return {};
}

exec::StatementResult MaintainTables(StatementContext& context,
                                     const sql::MaintainTableStatement& statement) {
  Session& session = context.session;
  if (statement.maintain == sql::MaintainKind::kChecksum) return ChecksumTables(context, statement);
  constexpr uint64_t kMaxMessageLength = 98304;
  ResultRows rows(context.sink,
                  {{"Table", 128, ResultType::kText, Nulls::kNullable},
                   {"Op", 10, ResultType::kText, Nulls::kNullable},
                   {"Msg_type", 10, ResultType::kText, Nulls::kNullable},
                   {"Msg_text", kMaxMessageLength, ResultType::kText, Nulls::kNullable}});
  for (const sql::TableName& name : statement.tables) {
    const std::string schema(name.schema.empty() ? session.current_schema() : name.schema);
    if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
    RequireMaintenancePrivileges(session, statement.maintain, schema, name.table);
    const std::string full = fmt::format("{}.{}", schema, name.table);
    const std::string_view op = MaintenanceName(statement.maintain);
    const MaintenanceTarget target = WithCatalog(session, [&](txn::CatalogView& catalog) {
      return FindMaintenanceTarget(session, catalog, schema, name.table);
    });
    if (!target.exists) {
      rows.Add({full, op, "Error", FormatError(ErrorCode::kNoSuchTable, schema, name.table)});
      rows.Add({full, op, "status", "Operation failed"});
      continue;
    }
    if (const std::string lock_error =
            TableLockError(session, schema, name.table, statement.maintain);
        !lock_error.empty()) {
      rows.Add({full, op, "Error", lock_error});
      rows.Add({full, op, "status", "Operation failed"});
      continue;
    }
    if (target.is_view && statement.maintain != sql::MaintainKind::kCheck) {
      rows.Add({full, op, "Error",
                FormatError(ErrorCode::kWrongObject, schema, name.table, "BASE TABLE")});
      rows.Add({full, op, "status", "Operation failed"});
      continue;
    }
    if (target.is_invalid_view) {
      rows.Add({full, op, "Error", FormatError(ErrorCode::kViewInvalid, schema, name.table)});
      rows.Add({full, op, "error", "Corrupt"});
      continue;
    }
    if (statement.maintain == sql::MaintainKind::kOptimize && !target.is_myisam) {
      rows.Add(
          {full, op, "note", "Table does not support optimize, doing recreate + analyze instead"});
    }
    if (statement.maintain == sql::MaintainKind::kRepair && !target.is_myisam) {
      rows.Add({full, op, "note", "The storage engine for the table doesn't support repair"});
      continue;
    }
    rows.Add({full, op, "status", "OK"});
  }
  return rows.Finish();
}

exec::StatementResult SetRole(StatementContext& context, const sql::SetRoleStatement& statement) {
  Session& session = context.session;
  const catalog::Account& account = context.server.accounts().Bound(session).account;
  const auto all = context.server.accounts().GrantedRoles(account);
  std::vector<catalog::AccountName> roles;
  switch (statement.choice) {
    case sql::RoleChoice::kDefault:
      roles = account.default_roles;
      if (account.all_roles_default) {
        for (const auto& [granted, admin] : all) roles.push_back(granted);
      }
      break;
    case sql::RoleChoice::kNone:
      break;
    case sql::RoleChoice::kAll:
    case sql::RoleChoice::kAllExcept:
      for (const auto& [granted, admin] : all) {
        const bool excepted =
            std::any_of(statement.roles.begin(), statement.roles.end(),
                        [&granted = granted](const sql::AccountName& role) {
                          return granted.first == role.user && granted.second == role.host;
                        });
        if (!excepted) roles.push_back(granted);
      }
      break;
    case sql::RoleChoice::kList:
      for (const auto& role : statement.roles) {
        roles.push_back({std::string(role.user), std::string(role.host)});
      }
      break;
  }
  context.server.accounts().SetRoles(session, std::move(roles));
  return {};
}

}  // namespace sixfold::server
