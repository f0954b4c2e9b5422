#include "core/engine/txn/lock/definition_hold.h"

#include <absl/cleanup/cleanup.h>

#include <utility>

#include "core/engine/txn/transaction_manager.h"

namespace sixfold::txn {

DefinitionHold::DefinitionHold(TransactionManager& manager, LockOwner* transaction,
                               std::string_view lock_key, LockMode mode,
                               const LockWaitOptions& wait_options)
    : locks_(manager.locks()), owner_(manager.NewTransactionId(), transaction) {
  // A LockRouter keeps state even for a request that fails.
  absl::Cleanup release = [this] { locks_.ReleaseAll(owner_); };
  const LockOutcome outcome = locks_.LockRecord(owner_, lock_key, mode, wait_options);
  RequireHeld(outcome);
  std::move(release).Cancel();
  waited_ = outcome == LockOutcome::kWaited;
}

DefinitionHold::~DefinitionHold() { locks_.ReleaseAll(owner_); }

}  // namespace sixfold::txn
