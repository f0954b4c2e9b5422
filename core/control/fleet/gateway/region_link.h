// RegionLink sends requests to the sixfoldd of one other region. It connects when there is a
// request, keeps the connection, and moves on to the region's next address after a failure.
//
// All methods run on the event loop's thread.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/net/network.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/host/supervisor/call.h"

namespace sixfold::control {

struct RegionRequest {
  uint64_t tag = 0;
  std::string request;
};
JSON_STRUCT(RegionRequest) { JSON_REQUIRED(tag, request); }

std::string EncodeRegionReply(uint64_t tag, const StatusOr<std::string>& reply);

class RegionLink {
 public:
  /// The references must outlive the object. The network must run no callback after the link has
  /// been destroyed.
  RegionLink(EventLoop& loop, Network& network, std::vector<std::string> addresses)
      : loop_(loop), network_(network), addresses_(std::move(addresses)) {}
  /// Fails the pending requests with Unavailable, in a later round of the loop.
  ~RegionLink();

  /// Sends a request. `done` receives the reply, the error of the other region's handler,
  /// Unavailable or DeadlineExceeded. It never runs before this function returns.
  Call Send(std::string_view request, uint64_t timeout_ms, Call::Done done);

 private:
  void Connect();
  void SendUnsent();
  void OnReply(std::string_view message);
  void Drop(const Status& why);

  EventLoop& loop_;
  Network& network_;
  const std::vector<std::string> addresses_;
  size_t turn_ = 0;
  bool connecting_ = false;
  std::unique_ptr<Connection> connection_;
  EventLoop::Watch silence_;                // Drops a connection on which no reply arrives.
  std::map<uint64_t, std::string> unsent_;  // By tag.
  std::map<uint64_t, std::weak_ptr<Call::State>> pending_;  // By tag.
  uint64_t next_tag_ = 1;
};

}  // namespace sixfold::control
