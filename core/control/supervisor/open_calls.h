// Calls that somebody waits for: each is kept until it is answered. What is left when this dies is
// given up without an answer.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include "core/control/supervisor/call.h"

namespace sixfold::control {

class OpenCalls {
 public:
  /// `ask` begins the call, with what is to run at its end.
  void Keep(const std::function<Call(Call::Done)>& ask, Call::Done answer) {
    const uint64_t id = next_++;
    calls_[id] = ask([this, id, answer = std::move(answer)](StatusOr<std::string> reply) {
      const auto ended = calls_.extract(id);  // this function lives in it
      answer(std::move(reply));
    });
  }

 private:
  std::map<uint64_t, Call> calls_;
  uint64_t next_ = 1;
};

}  // namespace sixfold::control
