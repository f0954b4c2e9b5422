// DefinitionHold is a metadata lock that keeps the definition of a table or routine unchanged
// across statements and transactions. HANDLER holds one for each open table, and CALL holds one for
// its procedure.
//
// The lock has its own LockOwner. A session must release it before it locks the same object
// exclusively, or the session would wait for itself.
#pragma once

#include <string_view>

#include "core/engine/txn/lock/lock_table.h"

namespace sixfold::txn {

class TransactionManager;

class DefinitionHold {
 public:
  /// Acquires the lock, waiting for any DDL on the object. `transaction` owns the session's other
  /// locks, and is needed to detect deadlocks. Throws the errors of RequireHeld().
  DefinitionHold(TransactionManager& manager, LockOwner* transaction, std::string_view lock_key,
                 LockMode mode, const LockWaitOptions& wait_options);
  ~DefinitionHold();
  DefinitionHold(const DefinitionHold&) = delete;
  DefinitionHold& operator=(const DefinitionHold&) = delete;

  /// Returns true if the constructor had to wait, in which case the definition may have changed.
  bool waited() const { return waited_; }
  /// Returns true if another lock request is waiting for this lock.
  bool HasWaiters() const { return locks_.HasWaiters(owner_); }

 private:
  LockTable& locks_;
  LockOwner owner_;
  bool waited_ = false;
};

}  // namespace sixfold::txn
