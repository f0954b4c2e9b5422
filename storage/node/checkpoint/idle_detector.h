// Decides from the growth of the log whether a volume is idle. A trickle of commits, such as those
// of a monitoring system, does not count as activity.
#pragma once

#include <cstdint>

#include "core/base/ids.h"

namespace sixfold::storage {

class IdleDetector {
 public:
  /// The volume is idle after `period_ms` in which its log has grown by less than `trickle_bytes`.
  IdleDetector(uint64_t period_ms, uint64_t trickle_bytes, uint64_t now_ms)
      : period_ms_(period_ms), trickle_bytes_(trickle_bytes), period_start_ms_(now_ms) {}

  /// Records the end of the log at `now_ms`.
  void Observe(uint64_t now_ms, Lsn end) {
    const bool active = end >= period_start_ + trickle_bytes_;
    if (!active && now_ms < period_start_ms_ + period_ms_) return;
    idle_ = !active;
    period_start_ms_ = now_ms;
    period_start_ = end;
  }
  bool idle() const { return idle_; }

 private:
  const uint64_t period_ms_;
  const uint64_t trickle_bytes_;
  uint64_t period_start_ms_;
  Lsn period_start_;
  bool idle_ = false;
};

}  // namespace sixfold::storage
