// InstanceLock: a lock on something of the instance as a whole, with an owner of its own.
//
//   definitions   LOCK INSTANCE FOR BACKUP takes them shared; every change of definitions or
//                 accounts takes them as an intention, so that neither waits for its own kind
//   commits       FLUSH TABLES WITH READ LOCK takes them shared (table_locks.h), every commit as an
//                 intention: that of a transaction by itself, those of prepared ones by this
#pragma once

#include "core/txn/lock/lock_table.h"

namespace sixfold::txn {

class TransactionManager;
enum class InstanceWide : uint8_t;

class InstanceLock {
 public:
  explicit InstanceLock(TransactionManager& manager);
  ~InstanceLock();
  InstanceLock(const InstanceLock&) = delete;
  InstanceLock& operator=(const InstanceLock&) = delete;

  /// Throws 1205, 1213, 1317.
  void ForBackup(const LockPatience& patience);
  void ForChange(const LockPatience& patience);
  void ForCommit(const LockPatience& patience);

 private:
  void Lock(InstanceWide what, LockMode mode, WaitFor wait, const LockPatience& patience);

  LockTable& locks_;
  LockOwner owner_;
};

}  // namespace sixfold::txn
