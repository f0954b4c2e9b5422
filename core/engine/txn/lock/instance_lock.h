// InstanceLock holds instance-wide metadata locks under its own LockOwner, until it is destroyed.
//
// - The definitions lock. LOCK INSTANCE FOR BACKUP takes it in shared mode, and every change to
//   definitions or accounts takes it in intention mode. Backups and DDL therefore exclude each
//   other, but neither excludes others of its own kind.
// - The commit lock. FLUSH TABLES WITH READ LOCK takes it in shared mode (see table_locks.h), and
//   every commit takes it in intention mode. An ordinary transaction takes it itself; the commit of
//   a prepared XA branch uses this class.
//
// The Lock functions throw the errors of RequireHeld() if the wait fails.
#pragma once

#include "core/engine/txn/lock/lock_table.h"

namespace sixfold::txn {

class TransactionManager;
enum class InstanceWide : uint8_t;

class InstanceLock {
 public:
  explicit InstanceLock(TransactionManager& manager);
  ~InstanceLock();
  InstanceLock(const InstanceLock&) = delete;
  InstanceLock& operator=(const InstanceLock&) = delete;

  /// Takes the definitions lock in shared mode, which blocks DDL.
  void LockForBackup(const LockWaitOptions& wait_options);
  /// Takes the definitions lock in intention mode, before DDL.
  void LockForDdl(const LockWaitOptions& wait_options);
  /// Takes the commit lock in intention mode, before a commit.
  void LockForCommit(const LockWaitOptions& wait_options);

 private:
  void Lock(InstanceWide what, LockMode mode, WaitFor wait, const LockWaitOptions& wait_options);

  LockTable& locks_;
  LockOwner owner_;
};

}  // namespace sixfold::txn
