// Connection: one client from accept to close. Its loop moves bytes and notices packets; a worker
// runs one packet at a time (Run), first those of the login, then commands.
//
//   greeting sent --> kResponse --(SSL request: TLS starts)--> kResponse
//                        | handshake response
//                        v
//                     kExchange (password plugins) --> kCommand <--(COM_CHANGE_USER)--> kExchange
//   any state --> closing_ --> destroyed at its loop
//   a session of another process: restored by a worker --> kCommand
//   kCommand, while the process is being left --> given back to the proxy --> destroyed at its loop
//
// Between Run() and its Finished(), and while a commit is outstanding (parked_), the loop leaves
// the session alone: readable sockets are only unwatched then. Everything but Run(), Kill() and
// CommitDone() happens at the loop.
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
#include "core/server/worker_pool.h"

namespace sixfold::protocol {
class ServerAuth;
struct HandshakeResponse;
}  // namespace sixfold::protocol

namespace sixfold::topology {
enum class HandoffVerdict : uint16_t;
}

namespace sixfold::server {

class CommandRunner;
class Server;
class Session;
struct SessionState;

/// Where a client came from.
struct ClientOrigin {
  std::string endpoint;        // name of the endpoint; empty: this instance's own socket
  std::string address;         // "10.0.0.1:4711"; "localhost" for a Unix socket
  bool local_socket = false;   // passwords may travel in clear
  bool accepts_proxy = false;  // a PROXY v2 header may come first
  int endpoint_index = -1;     // in the status page
  bool has_session = false;    // begun in another process, and perhaps still that one's
};

enum class KillKind : int { kNone = 0, kQuery = 1, kConnection = 2 };

/// What keeps a client with a process that is about to end.
enum class Hold : uint8_t {
  kUnknown,      // not looked at yet
  kNothing,      // it may go, or is on its way
  kWork,         // a statement, a commit, a login, bytes on their way
  kTransaction,  // an open one
  kBound,        // what lives in this process alone, or nobody who could take the client
};

class Connection final : public Task, public CommitListener {
 public:
  Connection(Server& server, LoopSlot& slot, ConnectionId id, UniqueFd socket, ClientOrigin origin);
  ~Connection() override;

  /// At the loop: greets the client and listens.
  void Start();
  void Run() override;
  void Finished() override;
  BlockingHook* wait_hook() override;

  /// From any thread: interrupts the statement, or ends the connection.
  void Kill(KillKind kind);
  /// From any thread: the outcome of a commit for which the session is parked.
  void CommitDone() override;

  /// At the loop, instead of Start(): goes on with this session. `done` runs at the loop and hears
  /// whether that works; the client waits for Serve().
  using Restored = std::function<void(Connection& connection, topology::HandoffVerdict verdict)>;
  void Resume(std::unique_ptr<SessionState> state, Restored done);
  /// At the loop: the client is this process's and no other's.
  void Serve();
  /// At the loop: the client is another process's; its connection lives on there.
  void LetGo();
  /// At the loop: nobody took the client that was offered.
  void Stay();
  /// At the loop, while the end of the process is near: looks what holds the client. Gives it back
  /// where nothing does and the process is being left.
  void ConsiderLeaving();
  /// As of the last look. Thread-safe.
  Hold hold() const { return hold_.load(std::memory_order_relaxed); }

  /// At the loop, regularly: ends it when it has been idle for longer than its timeout, and a
  /// statement that waits for a client that has left.
  void CheckIdle(uint64_t now_ms);
  void CloseSoon();

  /// Marks a connection that has to give up its login slot (admin/connection_limit.h). These three
  /// methods are thread-safe.
  void set_evicted() { evicted_ = true; }
  bool evicted() const { return evicted_; }
  /// Returns true once the client has sent a complete packet.
  bool has_responded() const { return responded_; }
  /// Sends ER_CON_COUNT_ERROR and closes an evicted connection, unless it has logged in meanwhile.
  /// If a worker is running it, this is repeated when the worker has finished. Call at the loop.
  void FinishEviction();

  ConnectionId id() const { return id_; }
  LoopSlot& slot() { return slot_; }
  int socket_fd() const { return channel_.fd(); }
  Session& session() { return *session_; }
  const Session& session() const { return *session_; }
  const ClientOrigin& origin() const { return origin_; }
  bool logged_in() const { return logged_in_.load(std::memory_order_relaxed); }

 private:
  /// kAborted: init_connect failed, and the next command is answered with an error.
  enum class Phase { kResponse, kExchange, kCommand, kAborted };

  void OnReadable();
  void OnWritable();
  void NoticePacket();
  void PauseReading();
  void ResumeReading();
  bool TakeProxyHeader();
  void CountTraffic();
  void Close();
  /// With error 4031.
  void EndIdle();
  void End();
  Hold LookForHold() const;
  void GiveBack();
  void Restore();

  void RunResponse(std::string_view payload);
  void BeginExchange(std::string_view plugin, std::string_view response, std::string_view user,
                     std::string_view database, uint16_t collation);
  void ContinueExchange(std::string_view payload);
  void FinishExchange(bool allowed);
  void InitializeSession();
  void ReplyAborted();
  /// Counts this connection against max_connections. Returns false if there is no room.
  bool TryAdmit();
  /// An empty `refusal`: it was let in.
  void LogConnect(std::string_view refusal, uint16_t error = 0);
  void ChangeUser(std::string_view body);
  void Fail(uint16_t number, std::string_view sqlstate, std::string_view message);
  bool Secure() const;

  Server& server_;
  LoopSlot& slot_;
  const ConnectionId id_;
  ClientOrigin origin_;
  Channel channel_;
  std::unique_ptr<Session> session_;
  std::unique_ptr<CommandRunner> commands_;

  Phase phase_ = Phase::kResponse;
  std::string challenge_;
  std::unique_ptr<protocol::ServerAuth> auth_;
  std::string pending_database_;
  bool proxy_header_possible_ = false;
  std::atomic<bool> logged_in_{false};
  std::atomic<bool> responded_{false};
  std::atomic<bool> evicted_{false};
  bool admitted_ = false;  // counts against max_connections

  struct Arrival {
    std::unique_ptr<SessionState> state;
    Restored done;
    topology::HandoffVerdict verdict;
  };
  std::unique_ptr<Arrival> arrival_;  // until its session is restored
  /// Another process may have the client: its connection is neither read nor shut down.
  std::atomic<bool> in_transit_;
  std::atomic<Hold> hold_{Hold::kUnknown};
  bool refused_ = false;  // by the proxy

  EventLoop::Watch readable_;
  EventLoop::Watch writable_;
  bool reading_ = false;
  bool queued_ = false;  // Ready() until Finished()
  bool parked_ = false;  // a commit is outstanding
  bool commit_arrived_ = false;
  bool closing_ = false;
  bool said_goodbye_ = false;  // by COM_QUIT
  uint64_t last_active_ms_ = 0;
  uint64_t abandoned_since_ms_ = 0;  // its client left while it waits; 0: no
};

}  // namespace sixfold::server
