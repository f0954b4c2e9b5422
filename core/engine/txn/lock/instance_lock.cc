#include "core/engine/txn/lock/instance_lock.h"

#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/transaction_manager.h"

namespace sixfold::txn {

InstanceLock::InstanceLock(TransactionManager& manager)
    : locks_(manager.locks()), owner_(manager.NewTransactionId()) {}

InstanceLock::~InstanceLock() { locks_.ReleaseAll(owner_); }

void InstanceLock::LockForBackup(const LockWaitOptions& wait_options) {
  Lock(InstanceWide::kDefinitions, LockMode::kShared, WaitFor::kBackupLock, wait_options);
}
void InstanceLock::LockForDdl(const LockWaitOptions& wait_options) {
  Lock(InstanceWide::kDefinitions, LockMode::kIntendExclusive, WaitFor::kBackupLock, wait_options);
}
void InstanceLock::LockForCommit(const LockWaitOptions& wait_options) {
  Lock(InstanceWide::kCommits, LockMode::kIntendExclusive, WaitFor::kCommitLock, wait_options);
}

void InstanceLock::Lock(InstanceWide what, LockMode mode, WaitFor wait,
                        const LockWaitOptions& wait_options) {
  LockWaitOptions own = wait_options;
  own.what = wait;
  RequireHeld(locks_.LockRecord(owner_, InstanceLockKey(what), mode, own));
}

}  // namespace sixfold::txn
