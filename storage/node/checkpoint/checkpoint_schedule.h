// Decides when a daemon's periodic checkpoints are due. A checkpoint slows the log on the same
// disks. The daemons of a host therefore checkpoint at different times, so that a write quorum of
// copies is always undisturbed.
//
// An interval begins whenever (time + phase) is a multiple of its length, on the host's monotonic
// clock. This depends neither on when the process started nor on unscheduled checkpoints, so the
// daemons stay staggered.
#pragma once

#include <cstdint>

namespace sixfold::storage {

struct CheckpointSchedule {
  uint64_t interval_ms;
  uint64_t phase_ms;

  /// Returns true if a new interval has begun since the checkpoint at `last_ms`, and at least half
  /// an interval has passed since then.
  bool IsDue(uint64_t now_ms, uint64_t last_ms) const {
    return IntervalNumber(now_ms) != IntervalNumber(last_ms) && now_ms - last_ms >= interval_ms / 2;
  }

 private:
  uint64_t IntervalNumber(uint64_t at_ms) const { return (at_ms + phase_ms) / interval_ms; }
};

}  // namespace sixfold::storage
