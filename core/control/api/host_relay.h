// HostRelay lets the API of any host answer for what only one host has, such as its operations and
// its log files. It passes authenticated requests over the links between the hosts, and the API
// that receives one checks the caller's role as usual.
//
// 1. A request with the query parameter `target_host` is handled by that host alone.
// 2. A request for one of the lists in host_relay.cc goes to all hosts. Each entry of the result
//    names its `host`, and `unreachable_hosts` explains the missing answers.
// 3. A request for an entry of such a list goes to the other hosts if this one lacks the entry.
//    Its status is 404 only if all of them have answered.
//
// All methods run on the event loop's thread.
#pragma once

#include "core/control/api/api_server.h"
#include "core/control/host/peers/peer_hosts.h"

namespace sixfold::control {

class HostRelay {
 public:
  /// `local` handles a request on this host. `peers` must outlive the object.
  HostRelay(PeerHosts& peers, std::string this_host, ApiHandler local)
      : peers_(peers), this_host_(std::move(this_host)), local_(std::move(local)) {}

  void Handle(const ApiRequest& request, const ApiReply& reply);
  /// Starts to serve the requests that other hosts relay.
  void AnswerPeers();

 private:
  void Send(const std::string& host, const ApiRequest& request, const ApiReply& reply);

  PeerHosts& peers_;
  const std::string this_host_;
  const ApiHandler local_;
};

}  // namespace sixfold::control
