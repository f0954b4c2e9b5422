// OpenCalls owns pending calls until they finish, so that callers need not store the handles.
// Destroying it cancels the remaining calls without running their callbacks.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include "core/control/host/supervisor/call.h"

namespace sixfold::control {

class OpenCalls {
 public:
  /// Starts a call by invoking `start` with a completion callback, and passes the reply to
  /// `answer`.
  void Keep(const std::function<Call(Call::Done)>& start, Call::Done answer) {
    const uint64_t id = next_++;
    calls_[id] = start([this, id, answer = std::move(answer)](StatusOr<std::string> reply) {
      const auto ended = calls_.extract(id);  // The call owns this lambda, so keep it alive.
      answer(std::move(reply));
    });
  }

 private:
  std::map<uint64_t, Call> calls_;
  uint64_t next_ = 1;
};

}  // namespace sixfold::control
