// Answers the readiness checks of load balancers (docs/how-to/load-balancers.md). The proxy does
// so, and so does sixfoldd while the cluster is paused and has no proxy.
//
// Any HTTP request receives the status 200 or 503 and no body. A check never reaches an instance.
// All methods run on the loop's thread.
#pragma once

#include <functional>
#include <list>
#include <string>

#include "core/base/runtime/event_loop.h"
#include "core/base/unique_fd.h"

namespace sixfold::topology {

class ReadinessResponder {
 public:
  /// A further check displaces the oldest one that has not sent its request.
  static constexpr size_t kMaxPending = 32;

  explicit ReadinessResponder(EventLoop& loop) : loop_(loop) {}

  /// Awaits the request on a non-blocking socket, sends the result that `is_ready` has then, and
  /// closes the socket. A request that is too long or too slow gets no response.
  void Answer(UniqueFd socket, std::function<bool()> is_ready);

 private:
  struct Check {
    UniqueFd socket;
    std::function<bool()> is_ready;
    std::string request = {};
    EventLoop::Watch readable = {};
    EventLoop::Watch timeout = {};
  };

  /// Reads from the socket, and responds to a complete request. Returns false if the check is over.
  static bool Advance(Check& check);

  EventLoop& loop_;
  std::list<Check> pending_;  // In order of arrival.
};

}  // namespace sixfold::topology
