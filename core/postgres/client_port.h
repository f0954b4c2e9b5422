// ClientPort receives clients from the proxy of this host (docs/internals/formats/handoff.md), and
// from the relays of other hosts, and gives them to ClientSessions.
//
// The standby of a reader connects to a port on the loopback address. ClientPort hands that socket
// to the proxy, which leads it to the writer like a client of the internal endpoint.
//
// All methods run on the main loop.
#pragma once

#include <list>
#include <optional>

#include "core/cluster/topology/handoff.h"
#include "core/instance/relay_port.h"
#include "core/instance/server_state.h"
#include "core/postgres/client_sessions.h"
#include "core/postgres/instance.h"

namespace sixfold::postgres {

class ClientPort {
 public:
  /// The references must outlive the object.
  ClientPort(EventLoop& loop, const Instance& instance, instance::ServerState& state,
             ClientSessions& sessions);

  /// Opens the handoff socket, the port for the standby and, on several hosts, the one for relays.
  Status Listen();
  uint16_t replication_port() const { return replication_port_; }

 private:
  struct Proxy {
    UniqueFd socket;
    EventLoop::Watch readable = {};
  };

  void AcceptProxy();
  /// Takes the next client of a proxy. Returns false if the connection must be closed.
  bool ReceiveClient(int proxy);
  void AdoptRelayed(UniqueFd socket);
  topology::HandoffVerdict CheckAdmission(bool expects_writer) const;
  Status ListenForStandby();
  /// Hands the standby's connection over as soon as a proxy is connected.
  void ForwardStandby();

  EventLoop& loop_;
  const Instance& instance_;
  instance::ServerState& state_;
  ClientSessions& sessions_;
  UniqueFd listener_;
  EventLoop::Watch accepting_;
  std::list<Proxy> proxies_;
  std::optional<instance::RelayPort> relay_port_;
  UniqueFd replication_listener_;
  uint16_t replication_port_ = 0;
  EventLoop::Watch accepting_standby_;
  UniqueFd standby_connection_;
  uint64_t next_handoff_ = 1;
};

}  // namespace sixfold::postgres
