#include "core/txn/catalog/persisted_variables.h"

#include "core/base/bytes.h"
#include "core/catalog/encoding.h"
#include "core/txn/catalog/catalog_store.h"
#include "core/txn/commit_and_wait.h"
#include "core/txn/commit_refusal.h"
#include "core/txn/transaction_manager.h"
#include "core/txn/volume_transaction.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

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
