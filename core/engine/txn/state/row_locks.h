// RowLocks requests the record and gap locks of one transaction from the LockTable, with the
// transaction's timeout and KILL flag. It releases the transaction's read views before every wait.
//
// The Lock functions only report the outcome. The caller passes it to RequireGranted(), which turns
// a failure into an error. lock/lock_table.h describes the kinds of locks.
//
// Threads: one thread at a time.
#pragma once

#include <string_view>

#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/state/read_views.h"
#include "core/engine/txn/state/statement_stack.h"
#include "core/engine/txn/state/transaction_context.h"
#include "core/engine/txn/stats/statement_counters.h"
#include "core/engine/txn/write_set.h"

namespace sixfold::txn {

class RowLocks {
 public:
  /// `transaction` is rolled back if it loses a deadlock. The number of changes in `changes`
  /// influences the choice of the victim.
  RowLocks(Transaction& transaction, const TransactionContext& context,
           const StatementStack& statements, const StatementCounters& counters,
           const WriteSet& changes, ReadViews& views);

  /// Returns true if plain reads of the running statement take shared locks.
  bool LocksPlainReads() const {
    if (statements_.locks_reads()) return true;
    if (statements_.reads_for_changes()) return context_.LocksGaps();
    const TransactionOptions& options = context_.options();
    return options.isolation == Isolation::kSerializable && !options.autocommit;
  }

  /// Publishes the number of changes made so far, by which a deadlock's victim is chosen.
  void UpdateDeadlockWeight() { owner_.set_weight(changes_.changes()); }

  /// Locks one key, whether or not a row has it.
  LockOutcome LockRecord(std::string_view key, LockMode mode, LockWait wait) {
    return table_.LockRecord(owner_, key, mode, WaitOptions(wait));
  }
  /// Locks a key that is about to be inserted, and waits for the locks on its gap.
  LockOutcome LockInsert(std::string_view key, LockWait wait) {
    return table_.LockInsert(owner_, key, WaitOptions(wait));
  }
  /// Locks the interval (low, high] of an index.
  LockOutcome LockNextKey(std::string_view index_prefix, std::string_view low,
                          std::string_view high, LockMode mode, LockWait wait) {
    return table_.LockNextKey(owner_, index_prefix, low, high, mode, WaitOptions(wait));
  }
  /// Locks the interval (low, high) of an index.
  LockOutcome LockGap(std::string_view index_prefix, std::string_view low, std::string_view high,
                      LockMode mode, LockWait wait) {
    return table_.LockGap(owner_, index_prefix, low, high, mode, WaitOptions(wait));
  }

  /// Returns if the lock is held, or if it is unavailable and `wait` is kSkipLocked. Otherwise
  /// throws ER_LOCK_NOWAIT (3572), ER_LOCK_WAIT_TIMEOUT (1205), ER_QUERY_INTERRUPTED (1317) or,
  /// after rolling the transaction back, ER_LOCK_DEADLOCK (1213).
  void RequireGranted(LockOutcome outcome, LockWait wait);

  /// Reduces the lock on `key` to `mode`.
  void Downgrade(std::string_view key, LockMode mode) { table_.DowngradeRecord(owner_, key, mode); }
  /// Returns the lock on `key` to the mode it had before it was last granted.
  void UndoLastGrant(std::string_view key) { table_.UndoLastGrant(owner_, key); }
  void Unlock(std::string_view key) { table_.UnlockRecord(owner_, key); }

 private:
  LockWaitOptions WaitOptions(LockWait wait) const;

  Transaction& transaction_;
  const TransactionContext& context_;
  const StatementStack& statements_;
  const StatementCounters& counters_;
  const WriteSet& changes_;
  ReadViews& views_;
  LockTable& table_;
  LockOwner& owner_;
};

}  // namespace sixfold::txn
