// Executes START TRANSACTION, ROLLBACK and SET TRANSACTION, and implements the CHAIN and RELEASE
// options of COMMIT and ROLLBACK.
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

constexpr int64_t kCompletionChain = 1;
constexpr int64_t kCompletionRelease = 2;

VariableValue IntegerVariableValue(int64_t number) {
  VariableValue value;
  value.integer = number;
  return value;
}

int IsolationIndex(sql::IsolationLevel level) {
  switch (level) {
    case sql::IsolationLevel::kNotWritten:
      return -1;
    case sql::IsolationLevel::kReadUncommitted:
      return 0;
    case sql::IsolationLevel::kReadCommitted:
      return 1;
    case sql::IsolationLevel::kRepeatableRead:
      return 2;
    case sql::IsolationLevel::kSerializable:
      return 3;
  }
  return -1;
}

}  // namespace

bool ChainsTransaction(Session& session, sql::YesNo clause) {
  if (clause != sql::YesNo::kNotWritten) return clause == sql::YesNo::kYes;
  return session.settings().Variable(vars::CompletionType()).integer == kCompletionChain;
}

bool ReleasesConnection(Session& session, sql::YesNo clause) {
  if (clause != sql::YesNo::kNotWritten) return clause == sql::YesNo::kYes;
  return session.settings().Variable(vars::CompletionType()).integer == kCompletionRelease;
}

void EndTransactionScope(Session& session, bool chain) {
  const bool read_only = session.transaction_state().read_only();
  int isolation = -1;
  if (chain && session.transaction_state().current() != nullptr) {
    isolation = static_cast<int>(session.transaction_state().current()->options().isolation);
  }
  session.transaction_state().Detach().reset();
  if (!chain) return;
  session.transaction_state().next_transaction().isolation = isolation;
  session.transaction_state().next_transaction().start_read_only = read_only;
  session.OpenTransaction(/*explicitly=*/true);
}

void WarnAboutTemporaryTables(Session& session) {
  const TransactionState::TemporaryChanges changes =
      session.transaction_state().temporary_changes();
  if (changes.created)
    session.diagnostics().Warn(ErrorCode::kWarningNotCompleteRollbackWithCreatedTempTable);
  if (changes.dropped)
    session.diagnostics().Warn(ErrorCode::kWarningNotCompleteRollbackWithDroppedTempTable);
}

exec::StatementResult StartTransaction(StatementContext& context,
                                       const sql::StartTransactionStatement& statement) {
  Session& session = context.session;
  context.runner.committer().CommitAndWait();
  if (session.resources().HasLockedTables()) session.resources().ReleaseTableLocks();
  if (statement.access != sql::AccessMode::kNotWritten) {
    const bool read_only = statement.access == sql::AccessMode::kReadOnly;
    session.transaction_state().next_transaction().start_read_only = read_only;
    session.transaction_state().next_transaction().read_only = read_only ? 1 : 0;
  }
  txn::Transaction& transaction = session.OpenTransaction(/*explicitly=*/true);
  if (statement.consistent_snapshot) transaction.TakeSnapshot();
  return {};
}

/// Rolls back, and then waits for the outcome of the commits that the transaction has read. The
/// rollback has succeeded however that wait ends.
static void RollBackAndAwaitDependencies(txn::Transaction& transaction) {
  transaction.Rollback();
  try {
    transaction.AwaitDependencies();
  } catch (const SqlError& error) {
    const ErrorCode code = error.code();
    if (code != ErrorCode::kLockDeadlock && code != ErrorCode::kLockWaitTimeout &&
        code != ErrorCode::kQueryInterrupted) {
      throw;
    }
  }
}

exec::StatementResult Rollback(StatementContext& context, const sql::RollbackStatement& statement) {
  Session& session = context.session;
  const bool chain = ChainsTransaction(session, statement.chain);
  context.release = ReleasesConnection(session, statement.release);
  if (session.transaction_state().current() != nullptr) {
    RollBackAndAwaitDependencies(*session.transaction_state().current());
    session.counters().Add(Counted::kHandlerRollbacks);
  }
  WarnAboutTemporaryTables(session);
  EndTransactionScope(session, chain);
  return {};
}

exec::StatementResult SetTransaction(StatementContext& context,
                                     const sql::SetTransactionStatement& statement) {
  Session& session = context.session;
  const int isolation = IsolationIndex(statement.isolation);
  const int read_only = statement.access == sql::AccessMode::kNotWritten
                            ? -1
                            : (statement.access == sql::AccessMode::kReadOnly ? 1 : 0);
  switch (statement.scope) {
    case sql::VariableScope::kDefault:
      if (session.transaction_state().in_transaction())
        throw MakeError(ErrorCode::kCantChangeTxCharacteristics);
      if (isolation >= 0) session.transaction_state().next_transaction().isolation = isolation;
      if (read_only >= 0) session.transaction_state().next_transaction().read_only = read_only;
      return {};
    case sql::VariableScope::kSession:
      if (isolation >= 0) {
        session.settings().ApplyVariable(vars::TransactionIsolation(),
                                         IntegerVariableValue(isolation));
      }
      if (read_only >= 0) {
        session.settings().ApplyVariable(vars::TransactionReadOnly(),
                                         IntegerVariableValue(read_only));
      }
      return {};
    case sql::VariableScope::kGlobal:
    case sql::VariableScope::kPersist:
    case sql::VariableScope::kPersistOnly:
      break;
  }
  context.server.accounts().RequireGlobal(session, catalog::Privilege::kSuper);
  if (isolation >= 0) {
    context.server.globals().Set(vars::TransactionIsolation(), IntegerVariableValue(isolation));
  }
  if (read_only >= 0) {
    context.server.globals().Set(vars::TransactionReadOnly(), IntegerVariableValue(read_only));
  }
  return {};
}

}  // namespace sixfold::server
