// Which accounts the tables over accounts show to a session.
#pragma once

#include "core/server/auth/accounts.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {

/// Calls with those a session may see: all with SELECT on mysql.user, else its own.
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
