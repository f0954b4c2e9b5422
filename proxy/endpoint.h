// Accepts client connections on the proxy's endpoints.
#pragma once

#include <functional>
#include <optional>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/client_refusal.h"
#include "proxy/client.h"

namespace sixfold::proxy {

/// Holds one endpoint's configuration, listening socket and counters.
struct Endpoint {
  EndpointConfig config;
  int listener = -1;  // Not owned.
  EventLoop::Watch accepting;
  EventLoop::Watch pause;
  topology::AllowListFilter filter;
  uint64_t next_turn = 0;  // The counter for round robin and for breaking ties.
  uint64_t accepted = 0;
  uint64_t handed_over = 0;
  uint64_t relayed = 0;
  uint64_t returned = 0;  // Clients handed back by instances that were shutting down.
  uint64_t failed = 0;    // Clients that were refused or closed without delivery.
};

/// Returns the record of a client that has connected from `peer`. If the endpoint's allow-list does
/// not contain that address, refuses the client and returns nothing.
std::optional<Client> MakeClient(const Clock& clock, const ClusterSettings& settings,
                                 topology::ClientRefuser& refuser, Endpoint* endpoint,
                                 UniqueFd socket, const sockaddr_storage& peer);

/// Starts accepting on the endpoint's listener and passes each allowed client to `admit`. If the
/// process runs out of descriptors or memory, accepting pauses for 100 ms instead of spinning.
void StartAccepting(EventLoop& loop, const Clock& clock, const ClusterSettings& settings,
                    topology::ClientRefuser& refuser, Endpoint* endpoint,
                    std::function<void(Client)> admit);

}  // namespace sixfold::proxy
