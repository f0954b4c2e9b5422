// Records how the commit times of a volume relate to the system clocks of its writers
// (docs/internals/commit-times.md).
//
// A commit time orders the log, and counts elapsed time while one writer runs. A clock time is what
// the writer's system clock showed, and is the only kind that users see. The two are equal until a
// clock is stepped. The history divides the log into segments, in each of which their difference is
// constant. TimeMap (time_map.h) uses it to find the commits of a clock time.
//
// The time between two segments is measured if the same monotonic clock ran through both. After a
// reboot or a failover to another host it is not, and a long outage then looks exactly like a clock
// that is ahead.
//
// Invariants:
// 1. The commit times of the segments ascend.
// 2. Before the first segment, commit times are clock times. Older releases recorded no segments.
//
// All times are in microseconds. These are value types.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/clock.h"

namespace sixfold::storage {

/// A change of the system clock counts as a step if it exceeds this size.
inline constexpr int64_t kClockStepUs = 100'000;
/// The clocks of two hosts may differ by this much before one of them counts as wrong.
inline constexpr int64_t kClockSkewUs = 5'000'000;
/// Bounds every stored time, so that sums of a few times cannot overflow.
inline constexpr int64_t kTimeMaxUs = int64_t{1} << 59;

/// The values of both clocks of a host at one moment.
struct ClockReading {
  int64_t clock_us = 0;  // Since 1970-01-01 UTC.
  int64_t monotonic_us = 0;

  static ClockReading Take(const Clock& clock);

  /// Returns the clock time at which the monotonic clock was zero. Only a step or a reboot changes
  /// it, because NTP slews both clocks alike (clock_gettime(2)).
  int64_t origin_us() const { return clock_us - monotonic_us; }
  /// Returns true if the system clock has advanced by the elapsed time between the two readings.
  bool AgreesWith(const ClockReading& other) const;

  bool operator==(const ClockReading&) const = default;
};

/// The start of a part of the log in which the writer's clock was not stepped.
struct ClockSegment {
  int64_t commit_us = 0;
  ClockReading reading;     // The writer's clocks at `commit_us`.
  int64_t previous_us = 0;  // The last commit time before the segment, or 0 if it is not known.
  bool by_majority =
      false;  // The clock time is that of the other hosts, which outvoted the writer.

  /// Returns the amount by which commit times exceed clock times.
  int64_t offset_us() const { return commit_us - reading.clock_us; }
  /// Returns the time from this segment's start to that of the next one, if it was measured.
  std::optional<int64_t> MeasuredUntil(const ClockSegment& next) const;

  void EncodeTo(std::string* out) const;
  /// Returns nullopt if the bytes are too few or a time is out of range.
  static std::optional<ClockSegment> Decode(ByteReader& in);

  bool operator==(const ClockSegment&) const = default;
};

class ClockHistory {
 public:
  ClockHistory() = default;
  explicit ClockHistory(const std::vector<ClockSegment>& segments) {
    for (const ClockSegment& segment : segments) Add(segment);
  }

  /// Appends a segment, unless it only continues the last one. Segments that do not precede it are
  /// removed first, so a log can be read again from an earlier position.
  void Add(const ClockSegment& segment);
  /// Removes the segments before `commit_us`, except those that a correction may need.
  void ForgetBefore(int64_t commit_us);

  /// Returns the segments as they were recorded.
  const std::vector<ClockSegment>& segments() const { return segments_; }
  /// Returns the segments, preceded by one for invariant 2. If a clock was stepped and later
  /// returned to its former setting, the segments in between have the times of that setting.
  std::vector<ClockSegment> CorrectedSegments() const;

  /// Returns the recorded offset of the segment that contains `commit_us`.
  int64_t OffsetAt(int64_t commit_us) const;
  /// Returns the corrected clock time of a commit time.
  int64_t ClockTimeOf(int64_t commit_us) const;
  /// Returns the latest commit time that is certainly `elapsed_us` older than `commit_us`. Time
  /// that was not measured does not count. The result may precede the log.
  int64_t CommitTimeBefore(int64_t commit_us, int64_t elapsed_us) const;

  bool operator==(const ClockHistory&) const = default;

 private:
  /// Returns the position in CorrectedSegments() of the segment that contains `commit_us`.
  size_t PositionOf(int64_t commit_us) const;

  std::vector<ClockSegment> segments_;
};

}  // namespace sixfold::storage
