// Executes USE, KILL, savepoint statements and SET ROLE.
#include "core/base/log.h"
#include "core/engine/exec/statement.h"
#include "core/engine/plan/virtual_table.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/collation.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/dispatch/constant_expression.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/dispatch/with_catalog.h"
#include "core/server/instance.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/system_tables/visible_tables.h"

namespace sixfold::server {
namespace {

using sql::Statement;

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

AccessibleSchema RequireAccessibleSchema(Session& session, std::string_view schema) {
  if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  for (std::string_view virtual_schema : {"information_schema", "performance_schema"}) {
    if (EqualNames(schema, virtual_schema)) {
      return {std::string(virtual_schema), &types::kUtf8mb3Collation};
    }
  }
  const catalog::SchemaPtr found =
      WithCatalog(session, [&](txn::CatalogView& view) { return view.FindSchema(schema); });
  if (!session.server().accounts().CanSeeSchema(session, schema)) {
    const catalog::Account& account = session.security().bound_account()->account;
    throw MakeError(ErrorCode::kDbaccessDeniedError, account.user, account.host, schema);
  }
  if (found == nullptr) throw MakeError(ErrorCode::kBadDbError, schema);
  return {std::string(schema), found->collation};
}

void UseSchema(Session& session, std::string_view schema) {
  AccessibleSchema found = RequireAccessibleSchema(session, schema);
  session.SetSchema(std::move(found.name), found.collation);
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
