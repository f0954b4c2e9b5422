// Defines the Clock interface. Code reads the time through a Clock so that the simulator can
// control it.
#pragma once

#include <cstdint>

namespace sixfold {

/// Provides monotonic time and wall-clock time.
class Clock {
 public:
  virtual ~Clock() = default;
  /// Returns the monotonic time in nanoseconds (CLOCK_MONOTONIC). The origin is fixed for each boot
  /// of a host, so values from different processes on one host are comparable.
  virtual uint64_t MonotonicNanos() const = 0;
  /// Returns the wall-clock time in microseconds since 1970-01-01 UTC.
  virtual int64_t WallMicros() const = 0;

  uint64_t MonotonicMillis() const { return MonotonicNanos() / 1'000'000; }
  /// Returns the monotonic time in nanoseconds, possibly a few milliseconds out of date, at about a
  /// fifth of the cost of MonotonicNanos(). Use it for coarse checks that run for every statement.
  virtual uint64_t RecentNanos() const { return MonotonicNanos(); }
};

/// Reads the clocks of the operating system. Thread-safe.
class SystemClock final : public Clock {
 public:
  uint64_t MonotonicNanos() const override;
  int64_t WallMicros() const override;
  uint64_t RecentNanos() const override;
};

}  // namespace sixfold
