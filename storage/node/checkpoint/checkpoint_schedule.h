// Decides when a daemon's checkpoints are due. A checkpoint competes with the log for the
// processors and the disks. The daemons of a volume therefore take turns, so that a write quorum of
// copies is always undisturbed and the load on a shared host is even.
//
// A schedule divides a scale that all daemons share into intervals. The scale is either the host's
// monotonic clock or the LSN. An interval begins whenever (position + phase) is a multiple of its
// length. This depends neither on when the process started nor on unscheduled checkpoints, so the
// daemons stay staggered.
#pragma once

#include <cstdint>

namespace sixfold::storage {

struct CheckpointSchedule {
  uint64_t interval;
  uint64_t phase;

  /// Returns true if a new interval has begun since the checkpoint at `last`. A turn that begins
  /// within an eighth of an interval after `last` is skipped. It is not postponed, because it would
  /// then overlap the turn of another daemon.
  bool IsDue(uint64_t now, uint64_t last) const {
    return IntervalNumber(now) > IntervalNumber(last + interval / 8);
  }
  /// Returns the number of intervals, with its fraction, from `last` to `now`.
  double IntervalsSince(uint64_t now, uint64_t last) const {
    return now > last ? static_cast<double>(now - last) / static_cast<double>(interval) : 0;
  }

 private:
  uint64_t IntervalNumber(uint64_t at) const { return (at + phase) / interval; }
};

/// Returns the bytes of log between two checkpoints, given that `held_log_bytes` of log fill the
/// fraction `fill` of the recent layer. The result is `limit_bytes`, halved until the layer has
/// room for the commits that arrive during a checkpoint. Halving keeps three daemons staggered, and
/// gives them the same result although their layers differ a little.
inline uint64_t CheckpointLogInterval(uint64_t limit_bytes, uint64_t held_log_bytes, double fill) {
  constexpr double kFillAtStartMax = 0.7;
  uint64_t interval = limit_bytes;
  if (fill < kFillAtStartMax / 2) return interval;  // Not even a halved interval is over.
  const double fitting_bytes = static_cast<double>(held_log_bytes) / fill * kFillAtStartMax;
  while (interval > 1 && static_cast<double>(interval) > fitting_bytes) interval /= 2;
  return interval;
}

}  // namespace sixfold::storage
