// One question to a process of the cluster and its one answer, wherever that process is: over its
// control socket on this host, or through the sixfoldd of its own (HostLinks).
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/topology/control_socket.h"

namespace sixfold::control {

/// A call under way. Given up, without an answer, when this dies.
class Call {
 public:
  using Done = std::function<void(StatusOr<std::string> reply)>;

  struct State {
    /// Answers once; later answers find nobody.
    void Finish(StatusOr<std::string> reply) {
      limit.Cancel();
      if (done) std::exchange(done, nullptr)(std::move(reply));
    }
    Done done;  // empty once answered or given up
    EventLoop::Watch limit;
    topology::PendingCall local;
  };

  Call() = default;
  explicit Call(std::shared_ptr<State> state) : state_(std::move(state)) {}
  Call(Call&&) noexcept = default;
  Call& operator=(Call&& other) noexcept {
    if (this == &other) return *this;
    GiveUp();
    state_ = std::move(other.state_);
    return *this;
  }
  ~Call() { GiveUp(); }

  bool active() const { return state_ != nullptr && state_->done; }

  /// Over a control socket of this host. `done` never runs before this returns.
  static Call OnSocket(EventLoop& loop, const std::string& path, std::string_view request,
                       uint64_t timeout_ms, Done done) {
    auto state = std::make_shared<State>();
    state->done = std::move(done);
    state->local = topology::ControlCallAsync(
        loop, path, request, timeout_ms,
        [weak = std::weak_ptr<State>(state)](StatusOr<std::string> reply) {
          if (const auto self = weak.lock()) self->Finish(std::move(reply));
        });
    return Call(std::move(state));
  }

 private:
  void GiveUp() {
    if (state_ == nullptr) return;
    state_->done = nullptr;
    state_->limit.Cancel();
    state_->local = {};
  }

  std::shared_ptr<State> state_;
};

}  // namespace sixfold::control
