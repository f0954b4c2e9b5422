#include "core/base/runtime/blocking_call.h"

#include <atomic>
#include <thread>
#include <utility>

#include "core/base/check.h"
#include "core/base/os/stop_signals.h"

namespace sixfold {

struct BlockingCall::Outcome {
  Status status;  // It belongs to the function's thread until `ready` is set.
  std::atomic<bool> ready = false;
};

void BlockingCall::Start(std::function<Status()> function) {
  CHECK(!active());
  outcome_ = std::make_shared<Outcome>();
  std::thread([outcome = outcome_, function = std::move(function)] {
    BlockStopSignals();
    outcome->status = function();
    outcome->ready = true;
    outcome->ready.notify_all();
  }).detach();
}

void BlockingCall::Wait() const {
  if (active()) outcome_->ready.wait(false);
}

StatusOr<bool> BlockingCall::Poll() {
  CHECK(active());
  if (!outcome_->ready) return false;
  const std::shared_ptr<Outcome> outcome = std::exchange(outcome_, nullptr);
  RETURN_IF_ERROR(outcome->status);
  return true;
}

}  // namespace sixfold
