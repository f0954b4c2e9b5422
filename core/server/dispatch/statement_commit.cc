// How a StatementRunner commits: the last statement of a command parks and is answered when its
// commit is decided, all others wait for that.
#include <atomic>

#include "core/base/blocking.h"
#include "core/base/check.h"
#include "core/base/log.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/instance.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/mysql/connection.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/txn/commit_refusal.h"
#include "core/txn/lock/instance_lock.h"
#include "core/txn/transaction.h"
#include "core/txn/transaction_manager.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::server {
namespace {

using txn::CommitResult;

constexpr int kUndecided = 0;
constexpr int kParkedState = 1;
constexpr int kDecided = 2;

/// Ends the session's transaction once the outcome of its commit is known.
void EndCommit(Session& session, CommitResult result, bool chain) {
  const MemoryAccountScope account(session.limits().account());  // a parked commit ends at the loop
  if (result == CommitResult::kOk) session.transaction().CommitTemporaryTables();
  // An autocommit statement was counted when it ended.
  if (session.in_transaction() && result != CommitResult::kUnknown) {
    session.counters().Add(result == CommitResult::kOk ? Counted::kHandlerCommits
                                                       : Counted::kHandlerRollbacks);
  }
  EndTransactionScope(session, chain);
}

}  // namespace

// Shared with the commit's callback, which runs on the volume writer's thread.
struct StatementRunner::CommitWait {
  std::atomic<int> state{kUndecided};
  std::atomic<int> result{0};
  Connection* connection = nullptr;

  bool decided() const { return state.load(std::memory_order_acquire) == kDecided; }
  void Wait() {
    BlockingScope waiting;
    state.wait(kUndecided);
  }
  void Decide(CommitResult outcome) {
    result.store(static_cast<int>(outcome), std::memory_order_relaxed);
    const int before = state.exchange(kDecided, std::memory_order_acq_rel);
    if (before == kParkedState) connection->CommitDone();
    state.notify_all();
  }
};

/// Changes of before SET GLOBAL read_only, whatever statement would commit them, are lost; those of
/// before FLUSH TABLES WITH READ LOCK wait.
void StatementRunner::RequireCommitAllowed() {
  txn::Transaction& transaction = *session_.open_transaction();
  if (!transaction.has_lasting_changes()) return;
  try {
    if (session_.changes_refused()) {
      throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
    }
    transaction.AnnounceCommit();
  } catch (const SqlError&) {
    session_.DropTransaction();
    throw;
  }
}

StatementRunner::Outcome StatementRunner::Commit(bool may_park) {
  RequireCommitAllowed();
  if (!session_.open_transaction()->has_changes()) {
    session_.open_transaction()->Rollback();  // gives its locks back; there is nothing to wait for
    return CommitDecided(static_cast<int>(CommitResult::kOk));
  }
  EnterStage("waiting for handler commit");
  wait_ = std::make_shared<CommitWait>();
  wait_->connection = &connection_;
  session_.set_waits_for(txn::WaitFor::kCommit);
  session_.open_transaction()->Commit(
      [wait = wait_](CommitResult result) { wait->Decide(result); });
  if (!wait_->decided()) {
    if (may_park) {
      session_.waits().BeginBlocking();  // without a thread
      int expected = kUndecided;
      if (wait_->state.compare_exchange_strong(expected, kParkedState)) return Outcome::kParked;
    } else {
      wait_->Wait();
    }
  }
  return CommitDecided(wait_->result.load());
}

StatementRunner::Outcome StatementRunner::FinishCommit() {
  CHECK(wait_ != nullptr);
  CHECK_EQ(wait_->state.load(), kDecided);
  return CommitDecided(wait_->result.load());
}

StatementRunner::Outcome StatementRunner::CommitDecided(int result) {
  session_.waits().EndBlocking();
  session_.set_waits_for(txn::WaitFor::kNothing);
  wait_.reset();
  change_lock_.reset();
  EndCommit(session_, static_cast<CommitResult>(result), pending_.chain);
  switch (static_cast<CommitResult>(result)) {
    case CommitResult::kOk:
      WriteReply();
      return pending_.release ? Outcome::kClose : Outcome::kReplied;
    case CommitResult::kRefused:
      ReplyError(txn::CommitRefusedError(server_.instance().transactions()->writer()));
      measures_.Finish({.error = pending_.error});
      return Outcome::kFailed;
    case CommitResult::kUnknown:
      break;
  }
  log::Warning("connection {}: outcome of a commit unknown, closing without an answer",
               connection_.id());
  return Outcome::kClose;
}

void StatementRunner::CommitAndWait(bool chain) {
  const UninterruptibleScope uninterruptible;
  if (session_.open_transaction() == nullptr) {
    EndTransactionScope(session_, chain);
    return;
  }
  RequireCommitAllowed();
  if (!session_.open_transaction()->has_changes()) {
    session_.open_transaction()->Rollback();
    EndCommit(session_, CommitResult::kOk, chain);
    return;
  }
  auto wait = std::make_shared<CommitWait>();
  session_.open_transaction()->Commit([wait](CommitResult result) { wait->Decide(result); });
  if (!wait->decided()) {
    session_.set_waits_for(txn::WaitFor::kCommit);
    wait->Wait();
    session_.set_waits_for(txn::WaitFor::kNothing);
  }
  EndCommit(session_, static_cast<CommitResult>(wait->result.load()), chain);
  switch (static_cast<CommitResult>(wait->result.load())) {
    case CommitResult::kOk:
      return;
    case CommitResult::kRefused:
      throw txn::CommitRefusedError(server_.instance().transactions()->writer());
    case CommitResult::kUnknown:
      GiveUpOutcome();
  }
}

void StatementRunner::GiveUpOutcome() {
  outcome_unknown_ = true;
  throw MakeError(ErrorCode::kErrorDuringCommit, 0, "outcome unknown");
}

}  // namespace sixfold::server
