// The entry point for account management statements: CREATE, ALTER, DROP and RENAME USER, the role
// statements, GRANT, REVOKE and SET PASSWORD. Checks that the session may run the statement and
// dispatches it to AccountEditor.
#include <algorithm>
#include <array>

#include "core/engine/exec/ddl.h"
#include "core/engine/exec/ddl/account/account_editor.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using Kind = sql::Statement::Kind;

bool HasNoOptions(const sql::AlterUserStatement& tree) {
  const sql::UserOptions& options = tree.options;
  return !tree.has_default_role && options.tls == sql::TlsRequirement::kNotWritten &&
         options.locked == sql::YesNo::kNotWritten &&
         options.expiry == sql::PasswordExpiry::kNotWritten && !options.has_comment &&
         !options.has_attribute && options.max_queries_per_hour < 0 &&
         options.max_updates_per_hour < 0 && options.max_connections_per_hour < 0 &&
         options.max_user_connections < 0 && !options.password_history_written &&
         !options.password_reuse_written && !options.require_current_written &&
         options.failed_login_attempts < 0 && !options.lock_time_written;
}

/// Returns true for ALTER USER ... IDENTIFIED WITH. That clause can supply a hash and thereby
/// bypass the password policy.
bool NamesPlugin(const sql::Statement& tree) {
  return tree.kind == Kind::kAlterUser &&
         std::ranges::any_of(sql::As<sql::AlterUserStatement>(tree).users,
                             [](const auto& user) { return !user.auth.plugin.empty(); });
}

void RequireStatementPrivileges(SessionContext& session, const sql::Statement& tree) {
  switch (tree.kind) {
    case Kind::kGrant:
    case Kind::kRevoke:
      return;  // Checked later, against the privileges being granted or revoked.
    case Kind::kCreateRole:
    case Kind::kDropRole:
      if (HasPrivilege(session, "CREATE USER")) return;
      return session.RequirePrivilege(tree.kind == Kind::kCreateRole ? "CREATE ROLE" : "DROP ROLE",
                                      "", "", "");
    case Kind::kSetDefaultRole: {
      const auto& accounts = sql::As<sql::SetDefaultRoleStatement>(tree).accounts;
      const bool own = std::all_of(accounts.begin(), accounts.end(), [&](const auto& name) {
        return IsSessionAccount(session, name);
      });
      if (own || HasPrivilege(session, "ROLE_ADMIN")) return;
      break;
    }
    default:
      if (ChangesOwnPasswordOnly(session, tree) && !NamesPlugin(tree)) return;
  }
  session.RequirePrivilege("CREATE USER", "", "", "");
}

StatementResult ShowGenerated(const std::vector<GeneratedPassword>& generated, ResultSink& sink) {
  constexpr std::array<std::string_view, 4> kNames = {"user", "host", "generated password",
                                                      "auth_factor"};
  std::vector<ResultColumn> columns(kNames.size());
  for (size_t i = 0; i < kNames.size(); ++i) {
    columns[i].name = kNames[i];
    columns[i].type.id = i == 3 ? types::TypeId::kBigInt : types::TypeId::kVarchar;
    columns[i].type.length = i == 3 ? 21 : 255;
    if (i != 3) columns[i].type.collation = &types::kUtf8mb4Collation;
  }
  sink.BeginRows(columns);
  types::RowBatch batch(kNames.size(), types::kMaxBatchRows);
  for (const GeneratedPassword& one : generated) {
    const uint32_t row = batch.AddRow();
    batch.at(0, row) = types::Value::String(batch.arena()->Copy(one.user));
    batch.at(1, row) = types::Value::String(batch.arena()->Copy(one.host));
    batch.at(2, row) = types::Value::String(batch.arena()->Copy(one.password));
    batch.at(3, row) = types::Value::Int(1);
  }
  sink.AddRows(batch);
  sink.EndRows();
  StatementResult result;
  result.has_rows = true;
  return result;
}

void Run(const sql::Statement& tree, AccountEditor* editor) {
  switch (tree.kind) {
    case Kind::kGrant:
      return editor->Grant(sql::As<sql::GrantStatement>(tree));
    case Kind::kRevoke:
      return editor->Revoke(sql::As<sql::RevokeStatement>(tree));
    case Kind::kSetPassword:
      return editor->SetPassword(sql::As<sql::SetPasswordStatement>(tree));
    case Kind::kCreateUser:
      return editor->CreateUsers(sql::As<sql::CreateUserStatement>(tree));
    case Kind::kAlterUser:
      return editor->AlterUsers(sql::As<sql::AlterUserStatement>(tree));
    case Kind::kDropUser: {
      const auto& statement = sql::As<sql::DropUserStatement>(tree);
      return editor->DropUsers(statement.accounts, statement.if_exists, "DROP USER");
    }
    case Kind::kRenameUser:
      return editor->RenameUsers(sql::As<sql::RenameUserStatement>(tree));
    case Kind::kCreateRole:
      return editor->CreateRoles(sql::As<sql::CreateRoleStatement>(tree));
    case Kind::kDropRole: {
      const auto& statement = sql::As<sql::DropRoleStatement>(tree);
      return editor->DropUsers(statement.roles, statement.if_exists, "DROP ROLE");
    }
    case Kind::kSetDefaultRole:
      return editor->SetDefaultRoles(sql::As<sql::SetDefaultRoleStatement>(tree));
    default:
      throw MakeError(ErrorCode::kNotSupportedYet, "this account statement");
  }
}

}  // namespace

bool HasPrivilege(plan::AccessControl& session, std::string_view privilege) {
  try {
    session.RequirePrivilege(privilege, "", "", "");
    return true;
  } catch (const SqlError& error) {
    if (!IsAccessDenied(error.code())) throw;
    return false;
  }
}

bool IsSessionAccount(const plan::AccessControl& session, const sql::AccountName& name) {
  return name.is_current || session.account() == fmt::format("{}@{}", name.user, name.host);
}

bool ChangesOwnPasswordOnly(SessionContext& session, const sql::Statement& tree) {
  if (tree.kind == Kind::kSetPassword) {
    const auto& set = sql::As<sql::SetPasswordStatement>(tree);
    return !set.has_account || IsSessionAccount(session, set.account);
  }
  if (tree.kind != Kind::kAlterUser) return false;
  const auto& alter = sql::As<sql::AlterUserStatement>(tree);
  return HasNoOptions(alter) &&
         std::all_of(alter.users.begin(), alter.users.end(), [&](const auto& user) {
           return IsSessionAccount(session, user.account) && user.has_auth;
         });
}

StatementResult ExecuteAccountStatement(SessionContext& session, const sql::Statement& tree,
                                        ResultSink& sink) {
  RequireStatementPrivileges(session, tree);
  AccountEditor editor(session);
  Run(tree, &editor);
  if (editor.generated().empty()) return {};
  return ShowGenerated(editor.generated(), sink);
}

}  // namespace sixfold::exec
