#include "core/txn/lock/instance_lock.h"

#include "core/txn/catalog/catalog_store.h"
#include "core/txn/transaction_manager.h"

namespace sixfold::txn {

InstanceLock::InstanceLock(TransactionManager& manager)
    : locks_(manager.locks()), owner_(manager.NewTransactionId()) {}

InstanceLock::~InstanceLock() { locks_.ReleaseAll(owner_); }

void InstanceLock::ForBackup(const LockPatience& patience) {
  Lock(InstanceWide::kDefinitions, LockMode::kShared, WaitFor::kBackupLock, patience);
}
void InstanceLock::ForChange(const LockPatience& patience) {
  Lock(InstanceWide::kDefinitions, LockMode::kIntendExclusive, WaitFor::kBackupLock, patience);
}
void InstanceLock::ForCommit(const LockPatience& patience) {
  Lock(InstanceWide::kCommits, LockMode::kIntendExclusive, WaitFor::kCommitLock, patience);
}

void InstanceLock::Lock(InstanceWide what, LockMode mode, WaitFor wait,
                        const LockPatience& patience) {
  LockPatience own = patience;
  own.what = wait;
  RequireHeld(locks_.LockRecord(owner_, InstanceLockKey(what), mode, own));
}

}  // namespace sixfold::txn
