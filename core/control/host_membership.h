// HostMembership creates and connects the parts through which hosts join and leave a deployment
// (host/enrollment/). When it learns that this host has been removed, it shuts sixfoldd down. All
// methods run on the event loop's thread.
#pragma once

#include "core/base/runtime/event_loop.h"
#include "core/control/cluster_control.h"
#include "core/control/fleet/lifecycle/managed_cluster.h"
#include "core/control/host/enrollment/certificate_issuer.h"
#include "core/control/host/enrollment/host_service.h"
#include "core/control/host/enrollment/key_exchange.h"
#include "core/control/store/host_store.h"

namespace sixfold::control {

class HostMembership {
 public:
  /// The arguments must outlive the object. The hosts communicate over the links of `first`.
  HostMembership(const DeploymentContext& context, HostStore& store, ClusterControl& first);
  HostMembership(const HostMembership&) = delete;

  HostService& service() { return service_; }

 private:
  void Poll();

  HostStore& store_;
  ClusterControl& first_;
  KeyExchange keys_;
  CertificateIssuer issuer_;
  HostService service_;
  EventLoop::Watch timer_;
};

}  // namespace sixfold::control
