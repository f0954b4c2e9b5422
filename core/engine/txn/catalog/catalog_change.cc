#include "core/engine/txn/catalog/catalog_change.h"

#include "core/engine/txn/commit_and_wait.h"
#include "core/engine/txn/commit_refusal.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/volume_transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {

void ChangeCatalog(TransactionManager& manager,
                   const std::function<void(PendingChanges&)>& change) {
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

}  // namespace sixfold::txn
