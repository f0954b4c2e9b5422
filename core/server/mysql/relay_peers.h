// RelayPeers lists the addresses that may relay clients to an instance over TCP, which are the
// hosts of the cluster. A relay states its client's address in a PROXY header, and accounts can be
// restricted by address, so no other peer may be trusted.
#pragma once

#include <set>
#include <string>

#include "core/cluster/config/host_list.h"

struct sockaddr_storage;

namespace sixfold::server {

class RelayPeers {
 public:
  explicit RelayPeers(const ClusterConfig& cluster);

  /// Returns true if the IP address of `peer` belongs to a host of the cluster.
  bool Contains(const sockaddr_storage& peer);

 private:
  /// Resolves the addresses of all hosts if a host has joined or left. A name that cannot be
  /// resolved is logged and omitted.
  void Refresh();

  const std::shared_ptr<TrustedHosts> hosts_;
  TrustedHosts::List resolved_;
  std::set<std::string> addresses_;  // IP addresses in numeric form.
};

}  // namespace sixfold::server
