// Determines which accounts a session can see in the system tables.
#pragma once

#include "core/server/auth/accounts.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {

/// Calls `visit` with each account that the session can see: all accounts if it has SELECT on
/// mysql.user, otherwise only its own.
template <typename Visit>
void ForEachAccount(Session& session, Visit visit) {
  Accounts& accounts = session.server().accounts();
  const BoundAccount& own = accounts.Bound(session);
  const catalog::AccountSetPtr set = accounts.Current();
  const bool all =
      set->Has(own.account, own.active_roles, catalog::Privilege::kSelect, "mysql", "user", "");
  for (const catalog::Account& account : set->accounts()) {
    if (all || (account.user == own.account.user && account.host == own.account.host)) {
      visit(account);
    }
  }
}

}  // namespace sixfold::server
