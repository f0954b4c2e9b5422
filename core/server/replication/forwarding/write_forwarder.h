// WriteForwarder dispatches the statements of a reader's session that has set
// aurora_replica_read_consistency. It sends those that need the writer there (statement_route.h),
// and makes the others wait until the reader has caught up.
//
// A transaction has a part on each instance. The reader's part holds the changes to temporary
// tables, and determines what the client is told about the transaction's state.
//
// Invariants
// 1. The writer's part exists only while the reader's part does. It commits first.
// 2. If the writer's part is lost, the reader's part is rolled back, and the statement fails with
//    ER_LOCK_DEADLOCK (1213), on which applications repeat the transaction.
// 3. If the connection is lost during a statement that may commit, the client's connection is
//    closed without a reply, as for any commit whose outcome is unknown.
//
// Only the thread that runs the session may call the methods.
#pragma once

#include <optional>

#include "core/server/dispatch/statement_request.h"
#include "core/server/replication/forwarding/remote_session.h"

namespace sixfold::server {

class StatementRunner;

class WriteForwarder {
 public:
  /// Returns true if the session has asked for write forwarding, and its instance offers it.
  static bool IsRequested(Session& session);

  explicit WriteForwarder(StatementRunner& runner);
  ~WriteForwarder();

  /// Executes a top-level statement like Dispatcher::Dispatch(), on the reader or on the writer.
  ExecutedStatement Dispatch(const StatementRequest& request, exec::ResultSink& sink);
  /// Returns true if the writer holds a part of the session's transaction.
  bool has_transaction() const { return remote_.in_transaction(); }
  /// Returns true if this instance does not yet show a change that the session must see.
  bool awaits_replication() const;

 private:
  enum class Consistency { kNone, kEventual, kSession, kGlobal };

  /// Holds a position that this instance must reach before the session reads.
  struct RequiredPosition {
    ForwardingScope scope;
    forwarding::Position position;
  };

  Consistency consistency() const;
  ExecutedStatement RunOnWriter(const StatementRequest& request, exec::ResultSink& sink);
  ExecutedStatement RunOnBoth(const StatementRequest& request, exec::ResultSink& sink);
  /// Commits the writer's part of the transaction. The Committer calls it before its own commit.
  void CommitOnWriter();
  void RollBackOnWriter();
  /// Discards the writer's part of the transaction if the reader's part has ended (invariant 1).
  void DropOrphanedTransaction();
  /// Runs `statement` on the writer and applies its effects to the session. Returns nothing if it
  /// must run here, because this instance has stopped forwarding. Throws its error.
  std::optional<exec::StatementResult> Exchange(forwarding::ForwardedStatement statement,
                                                forwarding::ResultRelay& results, bool may_commit);
  [[noreturn]] void ThrowTransactionLost(const Status& cause);
  void ApplyCompletion(const SessionState& sent, const forwarding::Completion& completion);
  void AwaitConsistency();

  StatementRunner& runner_;
  Session& session_;
  WriteForwarding& forwarding_;
  forwarding::RemoteSession remote_;
  TxnId local_transaction_;  // The reader's part of the transaction that is open on the writer.
  std::optional<RequiredPosition> required_;
};

}  // namespace sixfold::server
