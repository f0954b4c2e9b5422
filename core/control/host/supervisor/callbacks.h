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

}  // namespace sixfold::control
