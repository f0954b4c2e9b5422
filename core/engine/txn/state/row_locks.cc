#include "core/engine/txn/state/row_locks.h"

#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {

RowLocks::RowLocks(Transaction& transaction, const TransactionContext& context,
                   const StatementStack& statements, const StatementCounters& counters,
                   const WriteSet& changes, ReadViews& views)
    : transaction_(transaction),
      context_(context),
      statements_(statements),
      counters_(counters),
      changes_(changes),
      views_(views),
      table_(context.manager().locks()),
      owner_(context.lock_owner()) {}

LockWaitOptions RowLocks::WaitOptions(LockWait wait) const {
  const TransactionOptions& options = context_.options();
  return {.wait = wait,
          .timeout_ms = options.lock_wait_timeout_ms,
          .killed = options.killed,
          .waiting = options.waiting,
          .waiter = &views_,
          .waited_us = counters_.lock_wait_us(),
          .what = WaitFor::kRow,
          .passes_submitted = statements_.allows_dependencies(),
          .holds_briefly = statements_.allows_dependencies() && options.autocommit};
}

void RowLocks::RequireGranted(LockOutcome outcome, LockWait wait) {
  if (outcome == LockOutcome::kUnavailable) {
    if (wait == LockWait::kSkipLocked) return;
    throw MakeError(ErrorCode::kLockNowait);
  }
  // Rolling back now lets the other transactions of the cycle continue at once.
  if (outcome == LockOutcome::kDeadlock) transaction_.Rollback();
  RequireHeld(outcome);
}

}  // namespace sixfold::txn
