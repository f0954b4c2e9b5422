// ClientPort receives clients from the proxy of this host (docs/internals/formats/handoff.md), and
// from the relays of other hosts. On the writer, it gives them to ClientSessions. A reader refuses
// the clients of its instance endpoint with the reason.
//
// All methods run on the main loop.
#pragma once

#include <list>
#include <optional>

#include "core/cluster/topology/client_refusal.h"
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

  /// Opens the handoff socket and, on several hosts, the TCP port.
  Status Listen();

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
  void Serve(NewClient client);

  EventLoop& loop_;
  const Instance& instance_;
  instance::ServerState& state_;
  ClientSessions& sessions_;
  topology::ClientRefuser refuser_{loop_, kPostgresqlEngine};
  UniqueFd listener_;
  EventLoop::Watch accepting_;
  std::list<Proxy> proxies_;
  std::optional<instance::RelayPort> relay_port_;
};

}  // namespace sixfold::postgres
