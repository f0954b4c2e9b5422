// KeyExchange gives the deployment keys to the other hosts, and begins a new round of keys after a
// host has left. A host answers no request for keys while it still trusts a host that has left.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/store/host_store.h"

namespace sixfold::control {

class KeyExchange {
 public:
  /// The arguments must outlive the object. `config` and `peers` are those of the deployment.
  KeyExchange(const ClusterConfig& config, HostStore& store, PeerHosts& peers)
      : config_(config), store_(store), peers_(peers) {}

  /// Exchanges keys with every other host, and then runs `done`.
  void Exchange(const std::function<void()>& done);
  void Answer(const std::string& keys, const Call::Done& answer);
  /// If a round is due, the leader begins it, and the other hosts ask for its key. The leader then
  /// retires the earlier keys.
  void Poll(bool is_leader);

 private:
  bool TrustsDepartedHost() const;
  void RetireOldKeys();
  void Receive(const std::string& keys);

  const ClusterConfig& config_;
  HostStore& store_;
  PeerHosts& peers_;
  bool polling_ = false;
};

}  // namespace sixfold::control
