// HostMembership creates and connects the parts through which hosts join and leave a deployment
// (host/enrollment/). When it learns that this host has been removed, it shuts sixfoldd down. All
// methods run on the event loop's thread.
#pragma once

#include <string>
#include <vector>

#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"
#include "core/control/host/enrollment/certificate_issuer.h"
#include "core/control/host/enrollment/certificate_renewal.h"
#include "core/control/host/enrollment/host_service.h"
#include "core/control/host/enrollment/key_exchange.h"
#include "core/control/host/peers/host_report.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/host_store.h"

namespace sixfold::control {

class HostMembership {
 public:
  /// The arguments must outlive the object. `peers` are those of the deployment.
  HostMembership(RuntimeClusters& clusters, HostStore& store, PeerHosts& peers);
  HostMembership(const HostMembership&) = delete;

  HostService& service() { return service_; }
  void Stop() { timer_.Cancel(); }

 private:
  void Poll();
  HostReport MakeReport() const;
  void ChangeHosts(const SpecChange& change, const ChangeCallback& done);
  /// Fails over those of the clusters `ids` whose writer runs on the host, one at a time.
  void MoveWriters(std::vector<std::string> ids, const std::string& host,
                   const StatusCallback& done);

  RuntimeClusters& clusters_;
  const ClusterConfig& config_;
  PeerHosts& peers_;
  KeyExchange keys_;
  CertificateIssuer issuer_;
  CertificateRenewal renewal_;
  HostService service_;
  EventLoop::Watch timer_;
};

}  // namespace sixfold::control
