// RemoteSession is a reader's handle on the session that runs one client's statements on the
// writer. It opens that session when it is needed, opens another after a failover or an idle
// timeout, and passes KILL on.
//
// Invariants
// 1. A statement is sent again only if the writer has not received it or has refused it.
// 2. A request is never sent to another session while this one has a transaction or locks.
// 3. Closing the connection rolls back the writer's transaction, unless it is being committed.
//
// A waiting session holds no read view, and the worker pool replaces its thread. Only the thread
// that runs the client's session may call the methods.
#pragma once

#include <memory>
#include <optional>

#include "core/server/replication/forwarding/messages.h"
#include "core/server/replication/forwarding/result_relay.h"
#include "core/server/replication/forwarding/write_forwarding.h"
#include "core/server/replication/forwarding/writer_link.h"

namespace sixfold::server {
class Session;
}

namespace sixfold::server::forwarding {

class RemoteSession {
 public:
  /// Holds the result of Execute().
  struct Result {
    enum class Kind {
      kCompleted,    // The statement has succeeded or failed, as `completion` says.
      kNotExecuted,  // The statement has had no effect, and the writer's transaction is gone.
      kUnknown,      // The connection was lost after the statement had been sent.
    };
    Kind kind;
    Completion completion = {};
    Status cause = OkStatus();
  };

  RemoteSession(WriteForwarding& forwarding, Session& session)
      : forwarding_(forwarding), session_(session) {}
  ~RemoteSession() { Close(); }

  /// Runs a statement on the writer and passes its rows to `results`. Waits for a writer for up to
  /// wait_for_writer_ms. Returns kNotExecuted if this instance stops forwarding meanwhile. Throws
  /// SqlError if no session can be opened.
  Result Execute(const ForwardedStatement& statement, ResultRelay& results);
  /// Returns the writer's current position, or nothing if this instance has stopped forwarding.
  /// Waits and throws like Execute().
  std::optional<Position> FetchPosition();
  /// Runs a request on the coordinator's user-level locks. Its timeout must be well under a second.
  /// Returns an error if this instance has stopped forwarding, or the session's state was lost.
  /// Waits and throws like Execute().
  StatusOr<UserLockReply> RunUserLockRequest(const plan::UserLockRequest& request);
  /// Returns true if the writer's session has ended, or its writer has been replaced.
  bool IsLost();
  /// Closes the connection, if there is one.
  void Close();

  /// Returns true if the writer's session had an open transaction after the last statement.
  bool in_transaction() const { return state_.in_transaction; }
  /// Describes what the writer's session has kept after the last request.
  struct State {
    bool in_transaction = false, in_xa_branch = false;
    bool has_resources = false, has_user_locks = false;

    bool any() const { return in_transaction || in_xa_branch || has_resources || has_user_locks; }
  };
  const State& state() const { return state_; }
  /// Returns the scope of the writer that was last connected.
  ForwardingScope scope() const { return scope_; }

 private:
  /// Calls `attempt` with an open session until it succeeds. Gives up if this instance stops
  /// forwarding. Throws SqlError when the time is up.
  void Retry(absl::FunctionRef<Status()> attempt);
  /// Calls `attempt` once if the writer's session has state, and like Retry() otherwise.
  void RetryIfStateless(absl::FunctionRef<Status()> attempt);
  Status Open(ForwardingScope scope);
  /// Returns true if storage reports a newer writer than the one that is connected.
  bool IsWriterReplaced() const;
  /// Answers the coordinator's request for the next part of the client's file.
  Status SendLocalFile(std::string_view request);
  /// Returns an error if the statement has certainly not been executed.
  StatusOr<Result> TryExecute(std::string_view request, ResultRelay& results);
  StatusOr<Completion> ReceiveResults(WriterLink::Message message, ResultRelay& results);
  /// Converts a refusal to Unavailable if another attempt may succeed. Throws it otherwise.
  Status HandleRefusal(std::string_view body);
  /// Returns an error if the client's statement has been killed or the deadline has passed.
  Status CheckWait(uint64_t deadline_ms) const;
  /// Runs while a statement is in progress. Returns an error if the connection must be given up.
  Status WatchStatement();
  /// Passes a KILL on to the running statement. Returns an error if the session must end.
  Status ForwardKill();
  /// Pings a writer that has been silent for some time, because a tunnel or a stopped process keeps
  /// the connection open. Returns an error after wait_for_writer_ms without any answer.
  Status CheckWriterResponds();
  /// Sends a request on a connection of its own. Returns OK if there is any reply in time.
  Status CallAside(MessageType type, std::string_view body);
  uint64_t writer_timeout_ms() const;

  WriteForwarding& forwarding_;
  Session& session_;
  std::unique_ptr<WriterLink> link_;
  WriterAddress address_;
  ForwardingScope scope_ = ForwardingScope::kNone;
  SessionHandle handle_;
  State state_;
  uint64_t next_kill_ms_ = 0;
  uint64_t last_contact_ms_ = 0;  // The start of the statement, or the last answer since then.
};

}  // namespace sixfold::server::forwarding
