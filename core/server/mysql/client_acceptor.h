// ClientAcceptor turns client sockets into connections. It owns the instance's own MySQL socket and
// the TCP socket for the proxies of other hosts. The clients of this host's proxy arrive through
// HandoffPort, which passes them here. See docs/internals/formats/compute-sockets.md.
//
// Call all methods on the main loop, after the workers have started.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "core/instance/relay_port.h"

namespace sixfold::topology {
enum class HandoffVerdict : uint16_t;
struct Handoff;
}  // namespace sixfold::topology

namespace sixfold::server {

class Connection;
class ConnectionRegistry;
class Server;
class StatusCounters;
struct ClientOrigin;
struct SessionState;

class ClientAcceptor {
 public:
  /// The connections that it creates belong to `server`. `loop` is the main loop.
  ClientAcceptor(Server& server, EventLoop& loop);

  /// Listens on the Unix socket at `path`. Returns an error if it cannot be bound.
  Status ListenLocal(const std::string& path);
  /// Listens on the private Unix socket at `path` for sessions that readers forward.
  Status ListenForForwarding(const std::string& path);
  /// Listens on a TCP port of this host's address for clients that the proxies of other hosts
  /// relay. Accepts connections only from the hosts of the cluster. Returns an error if the port
  /// cannot be bound.
  Status ListenForRelays(uint16_t port);

  /// Returns kAccepted if the client that the proxy offers may connect, or else the reason for
  /// refusing it.
  topology::HandoffVerdict CheckAdmission(const topology::Handoff& handoff) const;
  /// Starts the handshake with a new client. Sends it ER_CON_COUNT_ERROR (1040) if there are too
  /// many connections.
  void Adopt(UniqueFd socket, ClientOrigin origin);
  /// Takes over a client whose session began in another process. Connection::Resume() restores the
  /// session and calls `done` with the result.
  void AdoptSession(UniqueFd socket, ClientOrigin origin, SessionState state,
                    std::function<void(Connection&, topology::HandoffVerdict)> done);

 private:
  void AcceptLocal();
  void AcceptForwarded();
  Connection& AddConnection(UniqueFd socket, ClientOrigin origin, uint64_t wanted_id);

  Server& server_;
  EventLoop& loop_;
  ConnectionRegistry& connections_;
  StatusCounters& counters_;
  UniqueFd local_;
  UniqueFd forwarding_;
  std::optional<instance::RelayPort> relay_port_;
  EventLoop::Watch local_watch_;
  EventLoop::Watch forwarding_watch_;
};

}  // namespace sixfold::server
