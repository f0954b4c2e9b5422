// Sends one request to several hosts and collects their replies.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/control/host/peers/peer_hosts.h"

namespace sixfold::control {

/// Maps each host to its reply, or to the reason why there is none.
using HostReplies = std::map<std::string, StatusOr<std::string>>;

/// HostPoll runs one round of requests at a time, on the event loop's thread. A request must be
/// idempotent: it is repeated for a few seconds if it fails while its host counts as reachable.
class HostPoll {
 public:
  /// The arguments must outlive the object.
  HostPoll(EventLoop& loop, PeerHosts& peers) : loop_(loop), peers_(peers) {}

  /// Sends `request` to the sixfoldd of each host. `done` runs when all have replied or failed.
  void Start(const std::vector<std::string>& hosts, std::string request, uint64_t timeout_ms,
             std::function<void(const HostReplies&)> done);

 private:
  void Send(const std::string& host, int attempts_left);
  void FinishIfComplete();

  EventLoop& loop_;
  PeerHosts& peers_;
  std::string request_;
  uint64_t timeout_ms_ = 0;
  size_t expected_ = 0;
  HostReplies replies_;
  std::map<std::string, EventLoop::Watch> retries_;
  std::function<void(const HostReplies&)> done_;
};

}  // namespace sixfold::control
