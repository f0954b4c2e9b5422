#include "core/control/poll_timer.h"

#include <algorithm>

namespace sixfold::control {
namespace {

constexpr uint64_t kHurryMs = 2'000;

}  // namespace

void PollTimer::Start() {
  Schedule(kBusyPeriodUs);
  Hurry();
}

void PollTimer::Stop() {
  period_us_ = 0;
  timer_.Cancel();
}

void PollTimer::Hurry() {
  busy_until_ms_ = clock_.MonotonicMillis() + kHurryMs;
  if (period_us_ > kBusyPeriodUs) Schedule(kBusyPeriodUs);
}

/// Long periods end at their multiples, so that the process wakes up once for all its clusters.
void PollTimer::Schedule(uint64_t period_us) {
  period_us_ = period_us;
  uint64_t delay_us = period_us;
  if (period_us > kBusyPeriodUs) {
    delay_us -= clock_.MonotonicNanos() / 1000 % period_us;
    if (delay_us < period_us / 10) delay_us += period_us;  // The timer has fired a little early.
  }
  timer_ = loop_.After(delay_us, [this] { Run(); });
}

void PollTimer::Run() {
  const uint64_t period_us = poll_();
  if (period_us_ == 0) return;
  const bool busy = clock_.MonotonicMillis() < busy_until_ms_;
  Schedule(busy ? std::min(period_us, kBusyPeriodUs) : period_us);
}

}  // namespace sixfold::control
