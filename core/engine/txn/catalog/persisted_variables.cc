#include "core/engine/txn/catalog/persisted_variables.h"

#include "core/base/bytes.h"
#include "core/engine/catalog/encoding.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/commit_and_wait.h"
#include "core/engine/txn/commit_refusal.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/volume_transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

template <typename Change>
void ChangePersisted(TransactionManager& manager, Change change) {
  VolumeTransaction transaction(manager, {});
  transaction.BeginStatement();
  transaction.parts().context.RequireWritable();
  change(transaction.parts().changes);
  transaction.parts().changes.MarkCatalogChanged();
  transaction.EndStatement();
  switch (CommitAndWaitFor(transaction)) {
    case CommitResult::kOk:
      return;
    case CommitResult::kRefused:
      throw CommitRefusedError(manager.writer());
    case CommitResult::kUnknown:
      throw MakeError(ErrorCode::kErrorDuringCommit, 0, "outcome unknown");
  }
}

}  // namespace

std::vector<PersistedVariable> ReadPersistedVariables(TransactionManager& manager) {
  const auto view = manager.catalog().OpenFreshView();
  return CatalogReader(*view, nullptr).PersistedVariables();
}

void WritePersistedVariable(TransactionManager& manager, const PersistedVariable& variable) {
  ChangePersisted(manager, [&](PendingChanges& changes) {
    changes.Put(PersistedKey(variable.name), EncodePersisted(variable));
  });
}

void RemovePersistedVariables(TransactionManager& manager,
                              const std::vector<PersistedVariable>& variables) {
  if (variables.empty()) return;
  ChangePersisted(manager, [&](PendingChanges& changes) {
    for (const PersistedVariable& v : variables) changes.Delete(PersistedKey(v.name));
  });
}

}  // namespace sixfold::txn
