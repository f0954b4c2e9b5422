// CoordinatorSession runs those statements of a peer's session that need the coordinator
// (coordinator_route.h), and keeps the session's user-level locks there. It uses the protocol of
// write forwarding. On any other instance, it passes everything back to the caller.
//
// Invariants
// 1. While the coordinator hosts the session, the peer's transaction has no changes. It is open
//    only to tell the client that the coordinator's is.
// 2. If the coordinator is lost with an open transaction, the statement fails with
//    ER_LOCK_DEADLOCK (1213), on which applications repeat the transaction.
// 3. If it is lost with user-level locks, table locks or temporary tables, the client's connection
//    is closed before another statement runs. MySQL gives these up only with the connection.
// 4. If it is lost during a statement that may commit, the client's connection is closed without a
//    reply, as for any commit whose outcome is unknown.
//
// Only the thread that runs the session may call the methods.
#pragma once

#include <optional>
#include <string_view>

#include "core/engine/plan/services/shared_user_locks.h"
#include "core/server/dispatch/statement_request.h"
#include "core/server/replication/forwarding/remote_session.h"

namespace sixfold::server {

class Instance;
class StatementRunner;

class CoordinatorSession final : public plan::SharedUserLocks {
 public:
  explicit CoordinatorSession(StatementRunner& runner);

  /// Executes the statement on the coordinator if it must run there. Returns nothing if the caller
  /// must execute it. Throws SqlError.
  std::optional<ExecutedStatement> TryDispatch(const StatementRequest& request,
                                               exec::ResultSink& sink);
  /// Runs a statement that the server has composed on the coordinator, and discards its rows.
  /// Returns false if this instance is not a peer. Throws SqlError.
  bool TryRun(std::string_view text);
  /// Ends the session on the coordinator, which releases everything that it holds.
  void Close() { remote_.Close(); }

  std::optional<int64_t> Run(const plan::UserLockRequest& request) override;
  bool holds_any() const override { return has_state(); }

 private:
  using RemoteState = forwarding::RemoteSession::State;

  /// Returns true if the session has a transaction, locks or tables on the coordinator.
  bool has_state() const { return remote_.state().any(); }
  bool is_hosted() const;
  std::optional<ExecutedStatement> Forward(const StatementRequest& request, exec::ResultSink& sink);
  /// Runs `statement` on the coordinator and applies its effects to the session. Returns nothing if
  /// this instance is no longer a peer. Throws the statement's error.
  std::optional<exec::StatementResult> Exchange(forwarding::ForwardedStatement statement,
                                                forwarding::ResultRelay& results, bool may_commit);
  void ApplyCompletion(const SessionState& sent, forwarding::Completion& completion,
                       bool was_in_transaction);
  /// Performs one request on the user-level locks, which waits only briefly.
  std::optional<int64_t> RequestOnce(const plan::UserLockRequest& request);
  /// Reports that the coordinator's session has ended in the state `lost` (invariants 2 and 3).
  [[noreturn]] void ThrowStateLost(const RemoteState& lost, const Status& cause);

  StatementRunner& runner_;
  Session& session_;
  Instance& instance_;
  forwarding::RemoteSession remote_;
};

}  // namespace sixfold::server
