#include "core/server/dispatch/transaction_bracket.h"

#include <new>

#include "core/server/session/session.h"
#include "core/server/session/xa_branch.h"
#include "core/txn/transaction.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::server {

ExecutedStatement TransactionBracket::Run(Body body) {
  if (in_function()) return {.result = RunInCallersStatement(body)};
  const bool in_xa = session_.transaction_state().xa() != nullptr &&
                     session_.transaction_state().xa()->has_transaction();
  txn::Transaction& transaction =
      session_.OpenTransaction(!session_.settings().autocommit() || in_xa);
  ExecutedStatement executed;
  try {
    transaction.BeginStatement();
    executed.result = RunWithinMemoryLimit(body);
    transaction.EndStatement();
  } catch (const SqlError& error) {
    if (error.code() == ErrorCode::kLockDeadlock) {
      session_.transaction_state().Detach().reset();
      if (in_xa) session_.transaction_state().xa()->RecordRollback(error.code());
    } else if (session_.transaction_state().in_transaction() && !transaction.options().autocommit) {
      transaction.RollbackStatement();
    } else {
      session_.transaction_state().Rollback();
    }
    throw;
  } catch (...) {
    session_.transaction_state().Rollback();
    throw;
  }
  executed.needs_commit = !session_.transaction_state().in_transaction();
  return executed;
}

ExecutedStatement TransactionBracket::RunChange(Body body, bool from_client) {
  if (in_function() || session_.transaction_state().xa() != nullptr) return Run(body);
  return Run([&] { return RunWithDependencies(body, from_client); });
}

exec::StatementResult TransactionBracket::RunWithDependencies(Body body, bool from_client) {
  txn::Transaction& transaction = session_.transaction();
  transaction.AllowDependencies();
  exec::StatementResult result;
  try {
    result = body();
  } catch (const SqlError& error) {
    // A deadlock has ended the transaction, so no other error may replace it.
    if (error.code() != ErrorCode::kLockDeadlock) transaction.AwaitDependencies();
    throw;
  }
  // A commit with changes follows its dependencies in the log, and fails if they do.
  const bool commits_now = !session_.transaction_state().in_transaction();
  const bool is_plain_success = from_client && result.affected_rows > 0 && result.insert_id == 0 &&
                                session_.diagnostics().total() == 0;
  if (!transaction.has_permanent_changes() || !(commits_now || is_plain_success))
    transaction.AwaitDependencies();
  return result;
}

void TransactionBracket::AwaitDependencies() {
  txn::Transaction* const transaction = session_.transaction_state().current();
  if (transaction == nullptr) return;
  try {
    transaction->AwaitDependencies();
  } catch (const SqlError& error) {
    if (error.code() == ErrorCode::kLockDeadlock) session_.transaction_state().Rollback();
    throw;
  }
}

exec::StatementResult TransactionBracket::RunInCallersStatement(Body body) {
  txn::Transaction& transaction = session_.transaction();
  transaction.BeginInnerStatement();
  exec::StatementResult result;
  try {
    result = RunWithinMemoryLimit(body);
  } catch (...) {
    transaction.RollbackInnerStatement();
    throw;
  }
  transaction.EndInnerStatement();
  return result;
}

exec::StatementResult TransactionBracket::RunWithinMemoryLimit(Body body) {
  try {
    return body();
  } catch (const std::bad_alloc&) {
    throw session_.limits().OutOfMemoryError();
  }
}

}  // namespace sixfold::server
