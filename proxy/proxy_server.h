// Provides the proxy of one host.
//
// Endpoints can be reconfigured while the proxy runs. Waiting and relayed clients stay with the
// endpoint through which they connected, so a removed endpoint's state is retained for them.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/control_socket.h"
#include "core/cluster/topology/listeners.h"
#include "core/cluster/topology/readiness_responder.h"
#include "core/cluster/topology/topology.h"
#include "proxy/dispatcher.h"
#include "proxy/endpoint.h"

namespace sixfold::proxy {

/// Owns the endpoints' listeners, the dispatcher, the topology watcher and the control socket. It
/// runs on one event loop.
class ProxyServer {
 public:
  /// Starts the proxy. It uses the `inherited` listeners and opens those that are missing.
  static StatusOr<std::unique_ptr<ProxyServer>> Open(EventLoop& loop, const Clock& clock,
                                                     const ClusterConfig& config,
                                                     topology::Listeners inherited);
  ~ProxyServer();

  /// Reloads the configuration file, for the control socket's `reload` command.
  using LoadCluster = std::function<StatusOr<ClusterConfig>()>;
  void SetLoader(LoadCluster load) { load_ = std::move(load); }
  /// Switches to the endpoints and settings of `wanted`. `sockets` must contain a listener for each
  /// new endpoint and each one whose address has changed; the other endpoints keep theirs. Returns
  /// NotFound, and changes nothing, if one is missing.
  Status Reconfigure(const ClusterConfig& wanted, topology::Listeners sockets);

  /// Leaves new clients to another proxy that has the same listening sockets, and calls `done` once
  /// the clients of this one have been delivered and its relays have ended. Later calls do nothing.
  void Retire(std::function<void()> done);
  /// Admits the clients that sixfoldd accepted while the cluster was paused, by endpoint name.
  void AdmitInherited(std::map<std::string, UniqueFd> clients);

  /// Returns the reply to the `status` command: each endpoint's address, targets and counters.
  std::string StatusJson();

 private:
  ProxyServer(EventLoop& loop, const Clock& clock, const ClusterConfig& config);
  Status OpenAll(topology::Listeners inherited);
  Endpoint* FindEndpoint(std::string_view name);
  std::unique_ptr<Endpoint> Serve(const EndpointConfig& config, int listener);
  void Accept(Endpoint* endpoint);
  /// Passes on a connection that was just accepted, which is a client or a readiness check.
  void Admit(Client client);
  /// Stops accepting for a few seconds, during which sixfoldd may end the process without
  /// disconnecting anyone. Returns FailedPrecondition if the proxy has a client.
  Status Hold();
  /// Accepts connections again after Hold().
  void Release();
  Status Reload();
  Status Execute(const std::string& command);
  void OnControl(const std::string& request, const topology::ControlReply& reply);

  EventLoop& loop_;
  const Clock& clock_;
  ClusterConfig config_;
  LoadCluster load_;
  topology::Listeners listeners_;
  Dispatcher dispatcher_;
  topology::ReadinessResponder readiness_{loop_};
  std::vector<std::unique_ptr<Endpoint>> endpoints_;
  /// Removed endpoints, which remaining clients may still refer to.
  std::vector<std::unique_ptr<Endpoint>> retired_;
  EventLoop::Watch hold_expiry_;
  topology::TopologyWatcher watcher_;
  std::unique_ptr<topology::ControlServer> control_;
  std::unique_ptr<topology::ListenerServer> listener_server_;
  EventLoop::Watch retirement_;  // Active after Retire().
};

}  // namespace sixfold::proxy
