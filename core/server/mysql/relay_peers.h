// Who may relay clients to an instance over TCP: the hosts of the cluster. A relay names its client
// in a PROXY header, and an account may be bound to a client's address, so nobody else is let in.
#pragma once

#include <set>
#include <string>

#include "core/config/cluster_config.h"

struct sockaddr_storage;

namespace sixfold::server {

class RelayPeers {
 public:
  /// Resolves the hosts' addresses, once; a name that cannot be resolved now is logged and left
  /// out.
  explicit RelayPeers(const ClusterConfig& cluster);

  bool Contains(const sockaddr_storage& peer) const;

 private:
  std::set<std::string> addresses_;  // numeric
};

}  // namespace sixfold::server
