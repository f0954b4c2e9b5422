// Executes SHOW GRANTS and SHOW CREATE USER.
#include "core/engine/sql/parser.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/statements/show/show_statements.h"

namespace sixfold::server {
namespace {

/// Returns the character that quotes the names of accounts and objects.
char QuoteOf(const Session& session) {
  return (session.sql_mode() & sql::kModeAnsiQuotes) != 0 ? '"' : '`';
}

catalog::Account AccountFor(StatementContext& context, const sql::ShowStatement& show) {
  Session& session = context.session;
  Accounts& accounts = context.server.accounts();
  const catalog::Account& own = accounts.Bound(session).account;
  if (!show.has_account || show.account.is_current) return own;
  if (show.account.user == own.user && show.account.host == own.host) return own;
  const bool grants_only = show.show == sql::ShowKind::kGrants;
  accounts.Require(session, "SELECT", "mysql", grants_only ? "user" : "", "");
  const catalog::Account* found = accounts.Current()->Find(show.account.user, show.account.host);
  if (found == nullptr) {
    throw MakeError(ErrorCode::kNonexistingGrant, show.account.user, show.account.host);
  }
  return *found;
}

std::string PlainAccount(const catalog::Account& account) {
  return account.user + "@" + account.host;
}

}  // namespace

/// The output includes the privileges of the roles in the USING clause. Without that clause and
/// without a named account, it includes those of the session's active roles.
exec::StatementResult ShowGrants(StatementContext& context, const sql::ShowStatement& show) {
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
  if (roles.empty() && (!show.has_account || show.account.is_current)) roles = own.active_roles;
  const std::string header = "Grants for " + PlainAccount(account);
  ResultRows rows(context.sink, {{header, 1024}});
  for (const std::string& line :
       catalog::ShowGrants(own.set->WithRoles(account, roles), QuoteOf(context.session))) {
    rows.Add({line});
  }
  return rows.Finish();
}

exec::StatementResult ShowCreateUser(StatementContext& context, const sql::ShowStatement& show) {
  const catalog::Account account = AccountFor(context, show);
  const std::string header = "CREATE USER for " + PlainAccount(account);
  ResultRows rows(context.sink, {{header, 256}});
  rows.Add({catalog::ShowCreateUser(
      account, context.session.UnsignedVariable("print_identified_with_as_hex") != 0,
      QuoteOf(context.session))});
  return rows.Finish();
}

}  // namespace sixfold::server
