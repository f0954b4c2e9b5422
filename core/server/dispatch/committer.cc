#include "core/server/dispatch/committer.h"

#include <atomic>

#include "core/base/blocking.h"
#include "core/base/check.h"
#include "core/base/memory_account.h"
#include "core/base/work_monitor.h"
#include "core/engine/txn/commit_refusal.h"
#include "core/engine/txn/lock/instance_lock.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/server/dispatch/statements.h"
#include "core/server/instance.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/replication/blue_green/blue_green_side.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {

using txn::CommitResult;

/// Passes the outcome of a commit from the volume writer's thread to the session.
class Committer::PendingCommit {
 public:
  PendingCommit(CommitListener* listener, CommitGate::Pass pass)
      : listener_(listener), pass_(std::move(pass)) {}

  bool done() const { return state_.load(std::memory_order_acquire) == State::kDone; }

  CommitResult result() const {
    CHECK(done());
    return result_;
  }

  void Wait() {
    const BlockingScope waiting;
    state_.wait(State::kInFlight);
  }

  /// Returns false if the commit has just completed, in which case the listener is not called.
  bool Park() {
    State expected = State::kInFlight;
    return state_.compare_exchange_strong(expected, State::kParked);
  }

  void Complete(CommitResult result) {
    pass_.reset();
    result_ = result;
    const State before = state_.exchange(State::kDone, std::memory_order_acq_rel);
    if (before == State::kParked) listener_->CommitDone();
    state_.notify_all();
  }

 private:
  enum class State : int { kInFlight, kParked, kDone };

  CommitListener* const listener_;
  CommitGate::Pass pass_;
  std::atomic<State> state_{State::kInFlight};
  CommitResult result_ = CommitResult::kUnknown;  // Published by the change to kDone.
};

Committer::Committer(Instance& instance, Session& session)
    : instance_(instance), session_(session) {}

Committer::~Committer() = default;

std::optional<CommitResult> Committer::Commit(bool chain, CommitListener* listener) {
  CommitGate::Pass pass = RequireCommitAllowed();
  if (before_commit_) before_commit_();
  txn::Transaction& transaction = *session_.transaction_state().current();
  // With several writers, even a transaction without changes may have lost its locks.
  const bool may_have_lost_locks = instance_.transactions()->coordination() != nullptr &&
                                   session_.transaction_state().in_transaction();
  if (!transaction.has_changes() && !may_have_lost_locks) {
    transaction.Rollback();  // There is nothing to write, but the locks must be released.
    EndTransaction(CommitResult::kOk, chain);
    return CommitResult::kOk;
  }
  Submit(transaction, listener, std::move(pass));
  if (pending_->done()) return FinishPendingCommit(chain);
  if (listener == nullptr) {
    pending_->Wait();
    return FinishPendingCommit(chain);
  }
  // The wait is measured although it occupies no thread.
  session_.activity().waits().BeginBlocking();
  if (pending_->Park()) return std::nullopt;
  return FinishParkedCommit(chain);
}

/// Sends the commit to the volume. If a storage error prevents that, it rolls back: the client is
/// told that the statement failed, so a later statement must not commit its changes.
void Committer::Submit(txn::Transaction& transaction, CommitListener* listener,
                       CommitGate::Pass pass) {
  auto pending = std::make_shared<PendingCommit>(listener, std::move(pass));
  try {
    transaction.Commit([pending](CommitResult result) { pending->Complete(result); });
  } catch (const SqlError&) {
    session_.transaction_state().Rollback();
    throw;
  }
  pending_ = std::move(pending);
  session_.activity().set_waits_for(txn::WaitFor::kCommit);
}

CommitResult Committer::FinishParkedCommit(bool chain) {
  session_.activity().waits().EndBlocking();
  return FinishPendingCommit(chain);
}

void Committer::CommitAndWait(bool chain) {
  const UninterruptibleScope uninterruptible;
  if (session_.transaction_state().current() == nullptr)
    return EndTransactionScope(session_, chain);
  const CommitResult result = *Commit(chain, /*listener=*/nullptr);
  if (result == CommitResult::kRefused) throw RefusedError();
  if (result == CommitResult::kUnknown) ThrowOutcomeUnknown();
}

/// Rolls back changes that were made before SET GLOBAL read_only, whichever statement would commit
/// them. Changes that were made before FLUSH TABLES WITH READ LOCK wait for that lock instead.
CommitGate::Pass Committer::RequireCommitAllowed() {
  txn::Transaction& transaction = *session_.transaction_state().current();
  if (!transaction.has_permanent_changes()) return nullptr;
  try {
    if (session_.statement().changes_refused()) {
      throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
    }
    transaction.LockCommitIntention();
    return session_.server().blue_green().AdmitCommit(session_);
  } catch (const SqlError&) {
    session_.transaction_state().Rollback();
    throw;
  }
}

CommitResult Committer::FinishPendingCommit(bool chain) {
  CHECK(pending_ != nullptr);
  const CommitResult result = pending_->result();
  session_.activity().set_waits_for(txn::WaitFor::kNothing);
  pending_.reset();
  lost_locks_ = result == CommitResult::kRefused && session_.transaction().lost_locks();
  EndTransaction(result, chain);
  return result;
}

void Committer::EndTransaction(CommitResult result, bool chain) {
  // A parked commit ends on the event loop, where no session's memory account is active.
  const MemoryAccountScope account(session_.limits().account());
  if (result == CommitResult::kOk) session_.transaction().CommitTemporaryTables();
  // An autocommit statement was counted when it ended.
  if (session_.transaction_state().in_transaction() && result != CommitResult::kUnknown) {
    session_.counters().Add(result == CommitResult::kOk ? Counted::kHandlerCommits
                                                        : Counted::kHandlerRollbacks);
  }
  EndTransactionScope(session_, chain);
}

SqlError Committer::RefusedError() const {
  if (lost_locks_) return MakeError(ErrorCode::kLockDeadlock);
  return txn::CommitRefusedError(instance_.transactions()->writer());
}

void Committer::ThrowOutcomeUnknown() {
  outcome_unknown_ = true;
  throw MakeError(ErrorCode::kErrorDuringCommit, 0, "outcome unknown");
}

void Committer::AcquireDdlLock() {
  if (session_.resources().backup_lock() != nullptr) return;
  ddl_lock_ = std::make_unique<txn::InstanceLock>(*instance_.transactions());
  ddl_lock_->LockForDdl(session_.MetadataLockWaitOptions());
}

void Committer::ReleaseDdlLock() { ddl_lock_.reset(); }

}  // namespace sixfold::server
