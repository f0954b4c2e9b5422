// RelayPeers lists the addresses that may relay clients to an instance over TCP, which are the
// hosts of the cluster. A relay states its client's address in a PROXY header, and accounts can be
// restricted by address, so no other peer may be trusted.
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/base/runtime/blocking_calls.h"
#include "core/cluster/config/host_list.h"

struct sockaddr_storage;

namespace sixfold::instance {

class RelayPeers {
 public:
  /// `loop` must outlive the object, whose methods run on its thread.
  RelayPeers(TaskLoop& loop, const ClusterConfig& cluster);

  /// Returns true if the IP address of `peer` belongs to a host of the cluster. Otherwise it
  /// resolves the hosts' names again in the background, so a later call may succeed.
  bool Contains(const sockaddr_storage& peer);

 private:
  /// Holds the IP addresses, in numeric form, that a host's address has last resolved to.
  struct Resolution {
    explicit Resolution(TaskLoop& loop) : call(loop) {}

    BlockingCalls call;
    std::set<std::string> addresses;
    bool has_failed = false;
  };

  Resolution& ResolutionOf(const std::string& address);
  /// Starts the lookups, at most once a second. A failed lookup keeps the previous addresses.
  void Resolve();

  TaskLoop& loop_;
  const std::shared_ptr<TrustedHosts> hosts_;
  std::map<std::string, Resolution> resolutions_;  // By configured address.
  bool may_resolve_ = true;
  TaskLoop::Timer pause_;
};

}  // namespace sixfold::instance
