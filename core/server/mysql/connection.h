// Connection represents one MySQL client from accept to close. Its event loop performs the I/O and
// detects complete packets. A worker processes one packet at a time in Run(). It passes the first
// ones to Login, and the commands that follow to CommandRunner.
//
//   greeting --> kHandshakeResponse --> kAuthentication --> kCommand
//                  |            ^              ^               |
//                  '-start TLS--'              '---------------' COM_CHANGE_USER
//
// A reader that forwards writes does not log in. Its connection enters kForwarded at once if it
// uses the private socket, and after mutual TLS if it comes from another host.
//
// After COM_BINLOG_DUMP, a timer takes the place of packets: each Run() produces a portion of the
// binary log, and the next one is scheduled when that has been sent.
//
// A session that migrates from another process is restored by a worker and starts in kCommand.
// During a graceful shutdown, an idle connection in kCommand is handed back to the proxy. A
// connection can be closed in any phase, and is then destroyed on its event loop.
//
// The event loop does not touch the session from the time that it is queued until Finished(), or
// while it is parked for a commit. If the socket becomes readable then, the loop only stops
// watching it. Except for Run() and the methods marked thread-safe, call all methods on the event
// loop.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/runtime/event_loop.h"
#include "core/server/dispatch/committer.h"
#include "core/server/mysql/channel.h"
#include "core/server/mysql/client_origin.h"
#include "core/server/mysql/login.h"
#include "core/server/worker_pool.h"

namespace sixfold::topology {
enum class HandoffVerdict : uint16_t;
}

namespace sixfold::server {

class CommandRunner;
class ForwardedSession;
class Server;
class Session;
struct SessionState;
enum class KillKind : int;

/// Lists the reasons why a client cannot be handed off during a graceful shutdown.
enum class HandoffBlocker : uint8_t {
  kUnknown,      // The connection has not been checked yet.
  kNothing,      // The client can be handed off, or is in transit.
  kBusy,         // A statement, commit, login or network transfer is in progress.
  kTransaction,  // A transaction is open.
  kPinned,       // The session has process-local state, or no proxy can take the client.
};

/// Serves one MySQL client, as described at the top of this file.
class Connection final : public Task, public CommitListener {
 public:
  Connection(Server& server, LoopSlot& slot, ConnectionId id, UniqueFd socket, ClientOrigin origin);
  ~Connection() override;

  /// Sends the greeting to a new client and starts reading.
  void Start();
  void Run() override;
  void Finished() override;
  BlockingHook* wait_hook() override;

  /// Interrupts the running statement or ends the connection. Thread-safe.
  void Kill(KillKind kind);
  /// Schedules the reply to the commit for which the session is parked. Thread-safe.
  void CommitDone() override;

  /// Receives the result of Resume() on the event loop.
  using RestoreCallback =
      std::function<void(Connection& connection, topology::HandoffVerdict verdict)>;
  /// Restores a migrated session on a worker and reports the result to `done`. Call it instead of
  /// Start(). The client is not served until TakeOwnership() is called.
  void Resume(std::unique_ptr<SessionState> state, RestoreCallback done);
  /// Starts serving a client that was in transit and now belongs to this process alone.
  void TakeOwnership();
  /// Destroys the connection without shutting down its socket, because the client now belongs to
  /// another process.
  void CompleteHandoff();
  /// Resumes serving a client that the proxy did not take. The client is not offered again.
  void CancelHandoff();
  /// Updates handoff_blocker(). If nothing blocks a handoff and the process is shutting down,
  /// offers the client to the proxy.
  void CheckHandoff();
  /// Returns the result of the last CheckHandoff(). Thread-safe.
  HandoffBlocker handoff_blocker() const {
    return handoff_blocker_.load(std::memory_order_relaxed);
  }

  /// Closes the connection if it has exceeded its idle or login timeout. Also kills it if its
  /// statement is still waiting some seconds after the client disconnected. Call it periodically.
  void CheckIdle(uint64_t now_ms);

  /// Marks a connection that has not logged in and must close to make room for a new client
  /// (admin/connection_limit.h). This method, evicted() and has_responded() are thread-safe.
  void set_evicted() { evicted_ = true; }
  bool evicted() const { return evicted_; }
  /// Returns true once the client has sent a complete packet.
  bool has_responded() const { return responded_; }
  /// Sends ER_CON_COUNT_ERROR (1040) and closes an evicted connection, unless it has logged in
  /// meanwhile. If a worker is running it, this is repeated when the worker has finished.
  void FinishEviction();

  ConnectionId id() const { return id_; }
  LoopSlot& slot() { return slot_; }
  int socket_fd() const { return channel_.fd(); }
  Session& session() { return *session_; }
  const Session& session() const { return *session_; }
  const ClientOrigin& origin() const { return origin_; }
  bool logged_in() const { return logged_in_.load(std::memory_order_relaxed); }

 private:
  /// Lists the protocol phases. In kAborted, init_connect has failed and the next command gets an
  /// error.
  enum class Phase { kHandshakeResponse, kAuthentication, kCommand, kAborted, kForwarded };

  void OnReadable();
  void OnWritable();
  void ScheduleIfPacketReady();
  void ScheduleDump();
  void ContinueDump();
  void PauseReading();
  void ResumeReading();
  /// Consumes the PROXY header that may precede the first packet. Returns false if it is
  /// incomplete.
  bool TakeProxyHeader();
  void CountTraffic();
  /// Calls End() now or, if the connection is running or parked, marks it to be closed afterward.
  void Close();
  /// Closes an idle connection. A client that is logged in gets ER_CLIENT_INTERACTION_TIMEOUT
  /// (4031).
  void CloseIdle();
  /// Stops all I/O, updates the counters and schedules the destruction of the connection. Calls
  /// that were posted earlier may still run before then, so only the first call has an effect.
  void End();
  HandoffBlocker FindHandoffBlocker() const;
  void ReturnToProxy();
  void Restore();

  /// Answers a reader's request for mutual TLS, which takes the place of the handshake response.
  void StartForwardingTls();
  /// Answers another writer's request for the lock service, and passes the socket on to it.
  void SwitchToLockService();
  /// Returns true if the peer is a process of this cluster, which may assume any account.
  bool IsTrustedPeer() const;
  void RunForwarded(std::string_view payload);
  uint64_t IdleTimeoutMs() const;

  void HandleHandshakeResponse(std::string_view payload);
  /// Enters the phase that follows a step of the login.
  void AdvanceLogin(Login::Outcome outcome);
  void CompleteLogin();
  void InitializeSession();
  void ReplyAborted();
  /// Writes `error` and marks the connection to be closed once it has been sent.
  void Fail(const SqlError& error);

  Server& server_;
  LoopSlot& slot_;
  const ConnectionId id_;
  ClientOrigin origin_;
  Channel channel_;
  std::unique_ptr<Session> session_;
  std::unique_ptr<CommandRunner> commands_;
  std::unique_ptr<Login> login_;
  std::unique_ptr<ForwardedSession> forwarded_;  // Set in Phase::kForwarded, for a trusted peer.

  Phase phase_ = Phase::kHandshakeResponse;
  bool proxy_header_possible_ = false;
  std::atomic<bool> logged_in_{false};
  std::atomic<bool> responded_{false};
  std::atomic<bool> evicted_{false};

  struct IncomingSession {
    std::unique_ptr<SessionState> state;
    RestoreCallback done;
    topology::HandoffVerdict verdict;
  };
  std::unique_ptr<IncomingSession> incoming_;  // Set until a migrated session has been restored.
  /// True while another process may own the client. The socket is then neither read nor shut down.
  std::atomic<bool> in_transit_;
  std::atomic<HandoffBlocker> handoff_blocker_{HandoffBlocker::kUnknown};
  bool handoff_failed_ = false;  // True if a handoff of this client has failed.

  EventLoop::Watch readable_;
  EventLoop::Watch writable_;
  EventLoop::Watch dump_timer_;
  uint64_t dump_delay_us_ = 0;  // The time until the next portion of the binary log.
  bool reading_ = false;
  bool queued_ = false;  // True from WorkerPool::Ready() until Finished().
  bool parked_ = false;  // True while a commit is in flight.
  /// True if the commit for which the session is parked has an outcome.
  bool commit_arrived_ = false;
  bool closing_ = false;
  bool ended_ = false;
  bool received_quit_ = false;  // True if the client has sent COM_QUIT.
  uint64_t last_active_ms_ = 0;
  /// The time at which the client of a waiting statement was found to be gone, or 0.
  uint64_t abandoned_since_ms_ = 0;
};

}  // namespace sixfold::server
