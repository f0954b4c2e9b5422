// Compares the clock of this host with those that the storage daemons report. On three hosts, this
// exposes a clock that has been wrong from the start, which no step reveals.
#pragma once

#include <cstdlib>

#include "storage/log/time/clock_history.h"

namespace sixfold::storage {

struct ClockComparison {
  int agreeing = 0;
  int differing = 0;
  /// The amount by which the closest of the differing clocks is ahead of this host's.
  int64_t difference_us = 0;

  /// Returns true if this host's clock may be the wrong one.
  bool is_doubtful() const { return differing > 0 && differing >= agreeing; }
  bool is_outvoted() const { return differing > agreeing; }

  /// Counts a clock that showed `other_us` between the monotonic time `asked_ms` and now. An older
  /// daemon reports 0, which does not count.
  void Add(int64_t other_us, const Clock& own, uint64_t asked_ms) {
    if (other_us <= 0 || other_us > kTimeMaxUs) return;
    const int64_t ahead_us = other_us - own.WallMicros();
    const auto delay_us = static_cast<int64_t>(own.MonotonicMillis() - asked_ms) * 1000;
    if (ahead_us <= kClockSkewUs && ahead_us + delay_us >= -kClockSkewUs) {
      ++agreeing;
    } else if (++differing == 1 || std::abs(ahead_us) < std::abs(difference_us)) {
      difference_us = ahead_us;
    }
  }
};

}  // namespace sixfold::storage
