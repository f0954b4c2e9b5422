// The proxy of one host: the endpoints' listeners, the dispatcher behind them, the topology record
// it follows and its control socket.
//
// Its endpoints change while it runs (Reconfigure): clients that wait or are relayed stay with the
// endpoint they came by, which is kept for them.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/config/cluster_config.h"
#include "core/topology/control_socket.h"
#include "core/topology/listeners.h"
#include "core/topology/topology.h"
#include "proxy/dispatcher.h"
#include "proxy/endpoint.h"

namespace sixfold::proxy {

class ProxyServer {
 public:
  /// Opens the listeners that were not inherited.
  static StatusOr<std::unique_ptr<ProxyServer>> Open(EventLoop& loop, const Clock& clock,
                                                     const ClusterConfig& config,
                                                     topology::Listeners inherited);
  ~ProxyServer();

  /// Reads the YAML anew, for the control socket's `reload`.
  using LoadCluster = std::function<StatusOr<ClusterConfig>()>;
  void SetLoader(LoadCluster load) { load_ = std::move(load); }
  /// Goes by the endpoints and settings of `wanted` from now on. `sockets` has those of new and
  /// moved endpoints (others are left alone); where one is missing nothing changes.
  Status Reconfigure(const ClusterConfig& wanted, topology::Listeners sockets);

  const topology::Listeners& listeners() const { return listeners_; }
  std::string StatusJson();

 private:
  ProxyServer(EventLoop& loop, const Clock& clock, const ClusterConfig& config);
  Status OpenAll(topology::Listeners inherited);
  Endpoint* FindEndpoint(std::string_view name);
  std::unique_ptr<Endpoint> Serve(const EndpointConfig& config, int listener);
  Status Reload();
  void OnControl(const std::string& request, const topology::ControlReply& reply);

  EventLoop& loop_;
  const Clock& clock_;
  ClusterConfig config_;
  LoadCluster load_;
  topology::Listeners listeners_;
  Dispatcher dispatcher_;
  std::vector<std::unique_ptr<Endpoint>> endpoints_;
  std::vector<std::unique_ptr<Endpoint>> retired_;  // their last clients may still point there
  topology::TopologyWatcher watcher_;
  std::unique_ptr<topology::ControlServer> control_;
  std::unique_ptr<topology::ListenerServer> listener_server_;
};

}  // namespace sixfold::proxy
