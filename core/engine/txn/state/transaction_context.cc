#include "core/engine/txn/state/transaction_context.h"

#include "core/base/work_monitor.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {

TransactionContext::TransactionContext(TransactionManager& manager,
                                       const TransactionOptions& options)
    : manager_(manager),
      options_(options),
      core_(std::make_shared<TransactionCore>(manager.NewTransactionId(), options.table_locks)) {
  core_->owner.set_connection(options.connection);
}

void TransactionContext::CheckOpen() const {
  if (closed_) throw MakeError(ErrorCode::kLockDeadlock);
}

void TransactionContext::CheckInterrupted() const {
  RecordProgress();
  CountWork();
  if (options_.killed != nullptr && options_.killed->load(std::memory_order_relaxed) != 0) {
    throw MakeError(ErrorCode::kQueryInterrupted);
  }
}

void TransactionContext::RequireWriter() const {
  CheckOpen();
  if (!manager_.is_writer()) {
    throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
  }
}

void TransactionContext::RequireChangesAllowed() const {
  if (options_.changes_refused != nullptr && *options_.changes_refused)
    throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
}

void TransactionContext::RequireWritable() const {
  RequireWriter();
  if (options_.read_only) throw MakeError(ErrorCode::kCantExecuteInReadOnlyTransaction);
  RequireChangesAllowed();
}

}  // namespace sixfold::txn
