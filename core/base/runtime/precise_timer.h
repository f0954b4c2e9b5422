// Provides a one-shot timer for delays below one millisecond, which is the resolution of the event
// loop's own timers.
#pragma once

#include <cstdint>
#include <functional>

#include "core/base/runtime/event_loop.h"
#include "core/base/unique_fd.h"

namespace sixfold {

/// Implements TaskLoop::OneShot with a timerfd. Use it only on the loop's thread.
class PreciseTimer final : public TaskLoop::OneShot {
 public:
  PreciseTimer(EventLoop& loop, std::function<void()> callback);

  void Arm(uint64_t delay_us) override;
  bool armed() const override { return armed_; }

 private:
  void OnExpired();

  UniqueFd fd_;
  std::function<void()> callback_;
  bool armed_ = false;
  EventLoop::Watch watch_;
};

}  // namespace sixfold
