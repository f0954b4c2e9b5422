// A clock that advances only when a fuzzer says so.
#pragma once

#include "core/base/clock.h"

namespace sixfold::fuzz {

class ManualClock final : public Clock {
 public:
  uint64_t MonotonicNanos() const override { return now_ms_ * 1'000'000; }
  int64_t WallMicros() const override { return static_cast<int64_t>(now_ms_) * 1'000; }
  void Advance(uint64_t duration_ms) { now_ms_ += duration_ms; }

 private:
  uint64_t now_ms_ = 1'000;
};

}  // namespace sixfold::fuzz
