// WithCatalog: definitions for statements the server executes itself.
#pragma once

#include <utility>

#include "core/server/session/session.h"
#include "core/txn/catalog/catalog_view.h"
#include "core/txn/transaction.h"

namespace sixfold::server {

/// What `body` returns of the definitions as the session sees them now: in its open transaction, or
/// in one that ends with this.
template <typename Body>
auto WithCatalog(Session& session, Body body) {
  struct Guard {
    Session& session;
    const bool mine = session.transaction_state().current() == nullptr;
    bool ended = false;
    ~Guard() {
      if (mine) {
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
