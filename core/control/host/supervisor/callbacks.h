// Completion callbacks of asynchronous operations. A callback runs at most once, on the event
// loop's thread, and may run before the function that was given it returns. It does not run if the
// cluster is destroyed first.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "core/base/status.h"
#include "core/control/host/supervisor/call.h"

namespace sixfold::control {

template <typename Result>
using ResultCallback = std::function<void(StatusOr<Result> result)>;
using StatusCallback = std::function<void(const Status& status)>;

/// Returns a callback that passes an error on to `done`, or `reply` on success.
inline StatusCallback ReplyOnSuccess(Call::Done done, std::string reply = "") {
  return [done = std::move(done), reply = std::move(reply)](const Status& status) {
    if (!status.ok()) return done(status);
    done(reply);
  };
}

/// Returns a callback that runs `done` when it and its copies have been called `count` times.
inline std::function<void()> Countdown(size_t count, std::function<void()> done) {
  return [left = std::make_shared<size_t>(count), done = std::move(done)] {
    if (--*left == 0) done();
  };
}

}  // namespace sixfold::control
