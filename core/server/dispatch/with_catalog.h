// Provides access to the catalog for statements that the server executes without the executor.
#pragma once

#include <utility>

#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/server/session/session.h"

namespace sixfold::server {

/// Calls `body` with the session's current view of the catalog and returns its result. `body` runs
/// as one statement of the open transaction. If none is open, it runs in a new transaction, which
/// is rolled back afterward.
template <typename Body>
auto WithCatalog(Session& session, Body body) {
  struct Guard {
    Session& session;
    const bool owns_transaction = session.transaction_state().current() == nullptr;
    bool ended = false;
    ~Guard() {
      if (owns_transaction) {
        session.transaction_state().Rollback();
      } else if (!ended && session.transaction_state().current() != nullptr) {
        session.transaction_state().current()->RollbackStatement();
      }
    }
  } guard{session};
  txn::Transaction& transaction = session.OpenTransaction(/*explicitly=*/false);
  transaction.BeginStatement();
  auto result = body(transaction.catalog());
  transaction.EndStatement();
  guard.ended = true;
  return result;
}

}  // namespace sixfold::server
