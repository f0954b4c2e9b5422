// EndpointSockets owns the listening sockets of a cluster's endpoints
// (core/cluster/topology/listeners.h). A change has two steps: OpenNew() does everything that can
// fail, and Commit() puts the result into effect. While the cluster is paused and has no proxy,
// this class watches the sockets for the next client. All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/client_refusal.h"
#include "core/cluster/topology/listeners.h"
#include "core/cluster/topology/readiness_responder.h"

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
  /// Shares those sockets of another cluster whose addresses `wanted` has, for the next change.
  void Borrow(const EndpointSockets& other, const ClusterConfig& wanted);
  /// Adopts the sockets that OpenNew() returned, and closes those of endpoints not in `wanted`.
  void Commit(const ClusterConfig& wanted, topology::Listeners& opened);

  /// Returns true if the sockets that Open() took from the proxy are not those of the
  /// configuration, because sixfoldd crashed during a change. The change must be applied again.
  bool has_unfinished_change() const { return has_unfinished_change_; }
  /// Returns the address on which the endpoint listens, with port 0 replaced by the actual port.
  std::string Address(const EndpointConfig& endpoint) const;
  /// Adds the sockets to the descriptors that a new proxy process inherits.
  void PassTo(ProcessSpec* proxy) const;

  /// Calls `arrived` once, when a client connects that the endpoint's allow-list admits. That
  /// client waits for the next proxy; the others are refused. Readiness checks are answered
  /// meanwhile. A null function ends the wait. Use it only while no proxy accepts connections.
  void AwaitClient(std::function<void(const std::string& endpoint)> arrived);
  /// Sets the result of those readiness checks.
  void set_ready(bool is_ready) { is_ready_ = is_ready; }
  /// Closes this process's descriptors of the waiting clients, once a proxy has inherited them.
  void ReleaseClients() { clients_.clear(); }
  /// Returns the number of clients that AwaitClient() has refused.
  uint64_t denied() const;

 private:
  /// Returns EndpointListeners() with the addresses that the sockets really have.
  std::vector<EndpointConfig> Listening() const;
  void WatchListeners();
  void OnConnection(const std::string& name);
  bool AcceptIfAllowed(const std::string& listener, const EndpointConfig& endpoint);
  /// Opens the endpoint's socket. For port 0, prefers the port that was assigned at the previous
  /// start. `leaving` lists sockets that are about to be closed, whose port the new one may share.
  StatusOr<UniqueFd> OpenWithPreviousPort(const EndpointConfig& endpoint,
                                          const std::vector<int>& leaving = {}) const;

  EventLoop& loop_;
  const ClusterConfig& config_;
  ControlState& state_;
  topology::Listeners listeners_;
  std::map<std::string, UniqueFd> borrowed_;  // By address.
  bool has_unfinished_change_ = false;
  /// Passes the sockets to the proxy after a change.
  std::unique_ptr<topology::ListenerServer> server_;

  std::function<void(const std::string& endpoint)> arrived_;
  std::vector<EventLoop::Watch> watches_;
  topology::ReadinessResponder readiness_{loop_};
  topology::ClientRefuser refuser_{loop_, *config_.engine};
  bool is_ready_ = true;
  std::map<std::string, topology::AllowListFilter> filters_;  // By endpoint.
  std::map<std::string, UniqueFd> clients_;  // The clients accepted for the proxy, by endpoint.
};

}  // namespace sixfold::control
