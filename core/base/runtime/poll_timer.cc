#include "core/base/runtime/poll_timer.h"

#include <algorithm>

namespace sixfold {
namespace {

constexpr uint64_t kHurryMs = 2'000;

}  // namespace

void PollTimer::Start() {
  Schedule(busy_period_us_);
  Hurry();
}

void PollTimer::Stop() {
  period_us_ = 0;
  timer_.Cancel();
}

void PollTimer::Hurry() {
  busy_until_ms_ = clock_.MonotonicMillis() + kHurryMs;
  if (period_us_ > busy_period_us_) Schedule(busy_period_us_);
}

/// Long periods end at their multiples, so that the process wakes up once for all its timers.
void PollTimer::Schedule(uint64_t period_us) {
  period_us_ = period_us;
  uint64_t delay_us = period_us;
  if (period_us > busy_period_us_) {
    delay_us -= clock_.MonotonicNanos() / 1000 % period_us;
    if (delay_us < period_us / 10) delay_us += period_us;  // The timer has fired a little early.
  }
  timer_ = loop_.After(delay_us, [this] { Run(); });
}

void PollTimer::Run() {
  const uint64_t period_us = poll_();
  if (period_us_ == 0) return;
  const bool busy = clock_.MonotonicMillis() < busy_until_ms_;
  Schedule(busy ? std::min(period_us, busy_period_us_) : period_us);
}

}  // namespace sixfold
