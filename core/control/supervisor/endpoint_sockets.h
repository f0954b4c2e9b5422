// The listening sockets of a cluster's endpoints (core/topology/listeners.h). They change in two
// steps: all that can fail comes first.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/base/runtime/event_loop.h"
#include "core/config/cluster_config.h"
#include "core/topology/listeners.h"

namespace sixfold::control {

class ControlState;
struct ProcessSpec;

class EndpointSockets {
 public:
  /// All live longer.
  EndpointSockets(EventLoop& loop, const ClusterConfig& config, ControlState& state)
      : loop_(loop), config_(config), state_(state) {}

  /// Gets them from the proxy, if one runs; opens those that it does not have.
  Status Open(bool proxy_runs);
  /// What the endpoints of `wanted` need beside those there are. An endpoint that takes over
  /// another one's address takes its socket, too: no client is refused.
  StatusOr<topology::Listeners> OpenNew(const ClusterConfig& wanted) const;
  /// These are the sockets from now on; without those that `wanted` has no endpoint for.
  void Take(const ClusterConfig& wanted, topology::Listeners& opened);

  /// Where the endpoint really listens.
  std::string Address(const EndpointConfig& endpoint) const;
  /// A new proxy inherits them.
  void PassTo(ProcessSpec* proxy) const;

 private:
  StatusOr<UniqueFd> OpenAsBefore(const EndpointConfig& endpoint,
                                  const std::vector<int>& leaving = {}) const;

  EventLoop& loop_;
  const ClusterConfig& config_;
  ControlState& state_;
  topology::Listeners listeners_;
  std::unique_ptr<topology::ListenerServer> server_;  // for the proxy, after a change
};

}  // namespace sixfold::control
