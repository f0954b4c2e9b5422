// NodeRoster tells the first nodes of this host which additional nodes their AZs should have, and
// which of those are to be drained.
//
// The operation that removes a node may run on any host. It renews its request to drain the node
// with the host of the AZ's first node several times a second. The operation is the durable record,
// so a request needs none, and expires if it is not renewed. All methods run on the event loop's
// thread.
#pragma once

#include <map>
#include <string>

#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/peers/storage_daemons.h"

namespace sixfold::control {

class NodeRoster {
 public:
  /// The command with which another host calls SetDraining(). It has `node` and `draining`.
  static constexpr char kPeerCommand[] = "drain_node";

  /// The arguments must outlive the object.
  NodeRoster(const Clock& clock, const ClusterConfig& config, StorageDaemons& storage,
             PeerHosts& peers)
      : clock_(clock), config_(config), storage_(storage), peers_(peers) {}

  /// Makes, renews or withdraws the request to drain a node, on whichever host is responsible.
  void RequestDraining(const StorageNodeConfig& node, bool draining);
  /// Records such a request on the responsible host.
  void SetDraining(const std::string& node, bool draining);
  /// Sends the lists that are due.
  void Poll(uint64_t now_ms);

 private:
  const Clock& clock_;
  const ClusterConfig& config_;
  StorageDaemons& storage_;
  PeerHosts& peers_;
  std::map<std::string, uint64_t> draining_until_ms_;  // By the name of the node.
  uint64_t next_send_ms_ = 0;
};

}  // namespace sixfold::control
