#include "core/server/dispatch/transaction_bracket.h"

#include <new>

#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/session/session.h"
#include "core/server/session/xa_branch.h"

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

ExecutedStatement TransactionBracket::RunChange(Body body, bool may_reply_early) {
  if (in_function() || session_.transaction_state().xa() != nullptr) return Run(body);
  return Run([&] { return RunWithDependencies(body, may_reply_early); });
}

exec::StatementResult TransactionBracket::RunWithDependencies(Body body, bool may_reply_early) {
  session_.transaction().AllowDependencies();
  exec::StatementResult result;
  try {
    result = body();
  } catch (const SqlError& error) {
    try {
      ConfirmStatementReads();
    } catch (const SqlError&) {
      // A deadlock ends the transaction, so no other error may replace it.
      if (error.code() != ErrorCode::kLockDeadlock) throw;
    }
    throw;
  }
  if (MustAwaitDependencies(result, may_reply_early)) ConfirmStatementReads();
  return result;
}

bool TransactionBracket::MustAwaitDependencies(const exec::StatementResult& result,
                                               bool may_reply_early) {
  if (!session_.transaction().has_permanent_changes() || session_.diagnostics().total() != 0)
    return true;
  // The reply to an autocommit statement waits for its commit, which fails if its dependencies do.
  if (!session_.transaction_state().in_transaction()) return false;
  return !may_reply_early || result.affected_rows == 0 || result.insert_id != 0;
}

void TransactionBracket::ConfirmStatementReads() {
  try {
    session_.transaction().AwaitDependencies();
  } catch (const SqlError&) {
    session_.diagnostics().Clear();
    throw;
  }
}

void TransactionBracket::AwaitDependencies() {
  try {
    session_.transaction_state().AwaitDependencies();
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
