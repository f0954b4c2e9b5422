// EndpointSockets owns the listening sockets of a cluster's endpoints (core/topology/listeners.h).
// A change has two steps: OpenNew() does everything that can fail, and Commit() puts the result
// into effect. All methods run on the event loop's thread.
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
  /// The arguments must outlive the object.
  EndpointSockets(EventLoop& loop, const ClusterConfig& config, ControlState& state)
      : loop_(loop), config_(config), state_(state) {}

  /// Obtains a socket for each endpoint. If the proxy is running, takes the sockets that it holds,
  /// and opens only the missing ones. If `inherited` is not null, also removes this cluster's
  /// sockets from that result of Export() and uses them.
  Status Open(bool proxy_runs, topology::Listeners* inherited = nullptr);
  /// Adds duplicates of the sockets to `all`, under names that are unique among all clusters.
  void Export(topology::Listeners* all) const;
  /// Opens the additional sockets that the endpoints of `wanted` need. An endpoint that takes over
  /// the address of another also takes over its socket, so that no client is refused.
  StatusOr<topology::Listeners> OpenNew(const ClusterConfig& wanted) const;
  /// Adopts the sockets that OpenNew() returned, and closes those of endpoints not in `wanted`.
  void Commit(const ClusterConfig& wanted, topology::Listeners& opened);

  /// Returns the address on which the endpoint listens, with port 0 replaced by the actual port.
  std::string Address(const EndpointConfig& endpoint) const;
  /// Adds the sockets to the descriptors that a new proxy process inherits.
  void PassTo(ProcessSpec* proxy) const;

 private:
  /// Opens the endpoint's socket. For port 0, prefers the port that was assigned at the previous
  /// start. `leaving` lists sockets that are about to be closed, whose port the new one may share.
  StatusOr<UniqueFd> OpenWithPreviousPort(const EndpointConfig& endpoint,
                                          const std::vector<int>& leaving = {}) const;

  EventLoop& loop_;
  const ClusterConfig& config_;
  ControlState& state_;
  topology::Listeners listeners_;
  /// Passes the sockets to the proxy after a change.
  std::unique_ptr<topology::ListenerServer> server_;
};

}  // namespace sixfold::control
