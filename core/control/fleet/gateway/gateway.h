// Gateway is the only connection between a region and the others. It listens on one port, with
// mutual TLS, and carries two kinds of traffic (docs/internals/formats/regions.md):
//
// - Requests between the sixfoldd processes.
// - Tunnels for the replication stream, forwarded writes and the global writer endpoint. Instances
//   see only Unix sockets. A tunnel within the region takes the same path, without TLS.
//
// Tunnels run on a thread of their own, so the control plane's disk writes do not add to the lag.
// All methods and the handler run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/fleet/gateway/tunnel.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/lifetime.h"

namespace sixfold {
class Network;
}

namespace sixfold::control {

class RegionLink;

class Gateway {
 public:
  /// Handles a request from another region. It may answer later.
  using Handler = std::function<void(const std::string& request, const Call::Done& answer)>;

  /// Starts the gateway of `cluster.region`. Returns an error if the certificate is unusable or the
  /// address cannot be bound.
  static StatusOr<std::unique_ptr<Gateway>> Open(EventLoop& loop, const ClusterConfig& cluster,
                                                 Handler handler);
  /// Returns an error if the certificate of a region is unusable.
  static Status Check(const RegionConfig& region);
  /// Closes all tunnels.
  ~Gateway();

  /// Replaces the routes. It is cheap if they have not changed.
  void SetRoutes(const GatewayRoutes& routes);
  /// Sends a request to one of peers(), as RegionLink::Send() does.
  Call Send(const std::string& region, std::string_view request, uint64_t timeout_ms,
            Call::Done done);
  /// Returns the names of the other regions, and "<region>/<host>" for this region's other hosts.
  std::vector<std::string> peers() const;
  bool HasPeer(const std::string& region) const { return links_.contains(region); }

 private:
  struct TunnelThread;

  Gateway(EventLoop& loop, Handler handler);
  Status Start(const ClusterConfig& cluster);
  void Handle(uint64_t connection, const std::string& message);

  EventLoop& loop_;
  const Handler handler_;
  std::unique_ptr<TlsIdentity> tls_;  // Null without the section `region`.
  GatewayRoutes routes_;
  std::map<std::string, std::unique_ptr<RegionLink>> links_;  // By region.
  std::unique_ptr<Network> network_;
  std::unique_ptr<TunnelThread> tunnels_;
  Lifetime lifetime_;
};

}  // namespace sixfold::control
