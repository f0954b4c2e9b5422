#include "core/engine/txn/catalog/persisted_variables.h"

#include "core/base/bytes.h"
#include "core/engine/catalog/encoding.h"
#include "core/engine/txn/catalog/catalog_change.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/volume_transaction.h"

namespace sixfold::txn {

std::vector<PersistedVariable> ReadPersistedVariables(TransactionManager& manager) {
  const auto view = manager.catalog().OpenFreshView();
  return CatalogReader(*view, nullptr).PersistedVariables();
}

void WritePersistedVariable(TransactionManager& manager, const PersistedVariable& variable) {
  ChangeCatalog(manager, [&](PendingChanges& changes) {
    changes.Put(PersistedKey(variable.name), EncodePersisted(variable));
  });
}

void RemovePersistedVariables(TransactionManager& manager,
                              const std::vector<PersistedVariable>& variables) {
  if (variables.empty()) return;
  ChangeCatalog(manager, [&](PendingChanges& changes) {
    for (const PersistedVariable& v : variables) changes.Delete(PersistedKey(v.name));
  });
}

}  // namespace sixfold::txn
