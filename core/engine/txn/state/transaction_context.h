// TransactionContext holds what all parts of a transaction share: its manager, its options, its
// identity as a lock owner, and whether it is still open. It also decides whether the transaction
// may write.
//
// A transaction is open until it commits, rolls back, is prepared or loses a deadlock. It never
// opens again.
//
// Threads: one thread at a time.
#pragma once

#include <cstdint>
#include <memory>

#include "core/engine/txn/state/transaction_core.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::txn {

class TransactionManager;

class TransactionContext {
 public:
  /// Takes a new transaction id from `manager`.
  TransactionContext(TransactionManager& manager, const TransactionOptions& options);
  TransactionContext(const TransactionContext&) = delete;
  TransactionContext& operator=(const TransactionContext&) = delete;

  TransactionManager& manager() const { return manager_; }
  const TransactionOptions& options() const { return options_; }
  const std::shared_ptr<TransactionCore>& core() const { return core_; }
  LockOwner& lock_owner() const { return core_->owner; }
  /// Returns the session's temporary tables, or null if it cannot have any.
  TemporaryTables* temporary_tables() const { return options_.temporary; }

  /// Sets the timeouts for row locks and metadata locks, in milliseconds.
  void SetWaitTimeouts(uint64_t lock_ms, uint64_t metadata_ms) {
    options_.lock_wait_timeout_ms = lock_ms;
    options_.metadata_wait_timeout_ms = metadata_ms;
  }

  /// Returns true if the isolation level requires gap locks: REPEATABLE READ and SERIALIZABLE.
  bool LocksGaps() const { return options_.isolation >= Isolation::kRepeatableRead; }

  bool closed() const { return closed_; }
  void MarkClosed() { closed_ = true; }
  /// Throws ER_LOCK_DEADLOCK (1213) if the transaction is closed. Only the rollback of a deadlock
  /// victim closes a transaction while a statement is still running.
  void CheckOpen() const;

  /// Tells the hang detection that the statement is making progress.
  void RecordProgress() const {
    if (options_.progress != nullptr) options_.progress->fetch_add(1, std::memory_order_relaxed);
  }
  /// Records progress. Throws ER_QUERY_INTERRUPTED (1317) if the statement was killed.
  void CheckInterrupted() const;

  /// Calls CheckOpen(), then throws ER_OPTION_PREVENTS_STATEMENT (1290) on a reader instance.
  void RequireWriter() const;
  /// Throws ER_OPTION_PREVENTS_STATEMENT (1290) if `read_only` applies to the session.
  void RequireChangesAllowed() const;
  /// Calls RequireWriter() and RequireChangesAllowed(), and throws
  /// ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION (1792) if the transaction is READ ONLY.
  void RequireWritable() const;

 private:
  TransactionManager& manager_;
  TransactionOptions options_;
  const std::shared_ptr<TransactionCore> core_;
  bool closed_ = false;
};

}  // namespace sixfold::txn
