// Commits the transaction of one session.
//
// A commit takes a round trip to four storage nodes. The caller either waits for it, which blocks
// the worker thread, or parks the session, which frees the worker for other sessions:
//
//   Commit() returns nothing --> CommitListener::CommitDone() --> FinishParkedCommit()
//
// The session must not be used or destroyed while it is parked. One thread at a time calls a
// Committer.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/dispatch/commit_gate.h"

namespace sixfold::txn {
class InstanceLock;
}

namespace sixfold::server {

class Instance;
class Session;

/// Receives the notification that a parked session can continue.
class CommitListener {
 public:
  /// Reports that the commit of a parked session has an outcome. It runs on the volume writer's
  /// thread, so it must only schedule the rest of the work.
  virtual void CommitDone() = 0;

 protected:
  ~CommitListener() = default;
};

class Committer {
 public:
  Committer(Instance& instance, Session& session);
  ~Committer();

  /// Commits the open transaction, ends it, and returns the outcome. If `chain` is true, the next
  /// transaction begins at once. With a `listener`, parks the session instead of waiting and
  /// returns nullopt. Throws ER_OPTION_PREVENTS_STATEMENT (1290) and rolls back if read_only was
  /// set, or a switchover has taken place, after the transaction made its changes.
  std::optional<txn::CommitResult> Commit(bool chain, CommitListener* listener);

  /// Makes Commit() call `callback` first, which commits the part of the transaction that was
  /// forwarded to the writer. If it throws, it must have ended the transaction or the session.
  void set_before_commit(std::function<void()> callback) { before_commit_ = std::move(callback); }

  /// Ends the transaction of a parked session and returns the outcome of its commit.
  txn::CommitResult FinishParkedCommit(bool chain);

  /// Commits the open transaction, if there is one, and waits. Throws the errors of Commit(),
  /// RefusedError() if the commit is refused, and ThrowOutcomeUnknown()'s error if it times out.
  void CommitAndWait(bool chain = false);

  /// Returns the error that tells the client why the volume refused a commit.
  SqlError RefusedError() const;

  /// Sets outcome_unknown() and throws ER_ERROR_DURING_COMMIT (1180) to unwind the statement.
  [[noreturn]] void ThrowOutcomeUnknown();

  /// Returns true if a commit may or may not be durable. The session must then end without a reply.
  bool outcome_unknown() const { return outcome_unknown_; }

  /// Waits until no other session holds LOCK INSTANCE FOR BACKUP, and keeps other sessions from
  /// taking that lock until ReleaseDdlLock(). A DDL statement holds this until it has committed.
  void AcquireDdlLock();
  void ReleaseDdlLock();

 private:
  class PendingCommit;

  CommitGate::Pass RequireCommitAllowed();
  void Submit(txn::Transaction& transaction, CommitListener* listener, CommitGate::Pass pass);
  txn::CommitResult FinishPendingCommit(bool chain);
  void EndTransaction(txn::CommitResult result, bool chain);

  Instance& instance_;
  Session& session_;
  std::function<void()> before_commit_;
  std::shared_ptr<PendingCommit> pending_;
  std::unique_ptr<txn::InstanceLock> ddl_lock_;
  bool outcome_unknown_ = false;
  bool lost_locks_ = false;  // Transaction::lost_locks() of the last commit.
};

}  // namespace sixfold::server
