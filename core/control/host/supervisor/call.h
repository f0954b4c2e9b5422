// Call is the handle of one asynchronous request to a process of the cluster. The request goes to
// the process's control socket on this host, or through the sixfoldd of another host (HostLinks).
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/cluster/topology/control_socket.h"

namespace sixfold::control {

/// Owns a pending request. Destroying or overwriting the handle cancels the request without running
/// its callback.
class Call {
 public:
  using Done = std::function<void(StatusOr<std::string> reply)>;

  /// Holds the state that the handle shares with the transport.
  struct State {
    /// Runs the callback. Later calls do nothing.
    void Finish(StatusOr<std::string> reply) {
      limit.Cancel();
      if (done) std::exchange(done, nullptr)(std::move(reply));
    }
    Done done;  // Empty once the call has finished or been canceled.
    /// The timeout of a request to another host.
    EventLoop::Watch limit;
    /// The request to a control socket on this host.
    topology::PendingCall local;
  };

  Call() = default;
  explicit Call(std::shared_ptr<State> state) : state_(std::move(state)) {}
  Call(Call&&) noexcept = default;
  Call& operator=(Call&& other) noexcept {
    if (this == &other) return *this;
    Abandon();
    state_ = std::move(other.state_);
    return *this;
  }
  ~Call() { Abandon(); }

  /// Returns true while the call is waiting for its reply.
  bool active() const { return state_ != nullptr && state_->done; }

  /// Sends a request to a control socket on this host. `done` never runs before this returns.
  static Call OnSocket(EventLoop& loop, const std::string& path, std::string_view request,
                       uint64_t timeout_ms, Done done) {
    auto state = std::make_shared<State>();
    state->done = std::move(done);
    state->local = topology::ControlCallAsync(
        loop, path, request, timeout_ms,
        [weak = std::weak_ptr<State>(state)](StatusOr<std::string> reply) {
          Finish(weak, std::move(reply));
        });
    return Call(std::move(state));
  }
  /// Returns a call that fails with `error` after `timeout_ms`, unless a transport finishes it.
  static Call Expiring(EventLoop& loop, uint64_t timeout_ms, Status error, Done done) {
    auto state = std::make_shared<State>();
    state->done = std::move(done);
    state->limit = loop.After(timeout_ms * 1000,
                              [weak = std::weak_ptr(state), error] { Finish(weak, error); });
    return Call(std::move(state));
  }
  std::weak_ptr<State> state() const { return state_; }
  static void Finish(const std::weak_ptr<State>& call, StatusOr<std::string> reply) {
    if (const auto state = call.lock()) state->Finish(std::move(reply));
  }

 private:
  void Abandon() {
    if (state_ == nullptr) return;
    state_->done = nullptr;
    state_->limit.Cancel();
    state_->local = {};
  }

  std::shared_ptr<State> state_;
};

/// Owns pending calls, so that callers need not store the handles. Destroying it cancels them.
class OpenCalls {
 public:
  void Keep(Call call) {
    std::erase_if(calls_, [](const Call& each) { return !each.active(); });
    calls_.push_back(std::move(call));
  }

 private:
  std::vector<Call> calls_;
};

}  // namespace sixfold::control
