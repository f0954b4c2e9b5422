// PollTimer runs the periodic poll of a cluster, often while something is happening and rarely
// otherwise. All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <functional>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"

namespace sixfold::control {

class PollTimer {
 public:
  /// `poll` returns the period in microseconds that the cluster needs when nothing is happening.
  PollTimer(EventLoop& loop, const Clock& clock, std::function<uint64_t()> poll)
      : loop_(loop), clock_(clock), poll_(std::move(poll)) {}

  /// The longest period after Hurry().
  static constexpr uint64_t kBusyPeriodUs = 20'000;

  void Start();
  void Stop();
  /// Polls at least every kBusyPeriodUs for the next two seconds. Does nothing unless started.
  void Hurry();

 private:
  void Schedule(uint64_t period_us);
  void Run();

  EventLoop& loop_;
  const Clock& clock_;
  const std::function<uint64_t()> poll_;
  uint64_t period_us_ = 0;  // 0 while the timer is stopped.
  uint64_t busy_until_ms_ = 0;
  EventLoop::Watch timer_;
};

}  // namespace sixfold::control
