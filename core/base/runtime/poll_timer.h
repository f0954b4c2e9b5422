// PollTimer runs periodic work, often while something is happening and rarely otherwise.
// All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <functional>

#include "core/base/clock.h"
#include "core/base/runtime/task_loop.h"

namespace sixfold {

class PollTimer {
 public:
  /// `poll` returns the period in microseconds that it needs when nothing is happening.
  PollTimer(TaskLoop& loop, const Clock& clock, uint64_t busy_period_us,
            std::function<uint64_t()> poll)
      : loop_(loop), clock_(clock), busy_period_us_(busy_period_us), poll_(std::move(poll)) {}

  void Start();
  void Stop();
  /// Polls at least every `busy_period_us` for the next two seconds. Does nothing unless started.
  void Hurry();

 private:
  void Schedule(uint64_t period_us);
  void Run();

  TaskLoop& loop_;
  const Clock& clock_;
  const uint64_t busy_period_us_;
  const std::function<uint64_t()> poll_;
  uint64_t period_us_ = 0;  // 0 while the timer is stopped.
  uint64_t busy_until_ms_ = 0;
  TaskLoop::Timer timer_;
};

}  // namespace sixfold
