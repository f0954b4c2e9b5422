// Maps the times that users give to commit times, for AS OF TIMESTAMP, backtracks and restores
// (docs/internals/commit-times.md).
//
// A clock time is safe if the writers' clocks have shown it exactly once. A step backward repeats
// times, and a step forward skips some. Both are refused, because they do not identify one state.
// The times between the last commit of a writer and the start of the next one are safe as well,
// unless a clock has shown some of them at another point in the log.
//
// All times are in microseconds since 1970-01-01 UTC. Immutable.
#pragma once

#include <optional>
#include <vector>

#include "core/base/status.h"
#include "storage/log/time/clock_history.h"

namespace sixfold::storage {

/// A range of times, which includes both ends.
struct Period {
  int64_t from_us = 0;
  int64_t to_us = 0;

  bool empty() const { return from_us > to_us; }
  bool Contains(int64_t time_us) const { return from_us <= time_us && time_us <= to_us; }
  /// Returns the times that are in both periods.
  Period Within(const Period& other) const;

  auto operator<=>(const Period&) const = default;
};

class TimeMap {
 public:
  /// Maps the commit times in `extent`, which ends at the present. The states of `available` can be
  /// read. `now_us` is the time of the caller's clock, which can expose a writer whose clock has
  /// been ahead from its start.
  TimeMap(const ClockHistory& history, Period extent, std::vector<Period> available,
          std::optional<int64_t> now_us = std::nullopt);

  /// Returns the commit time for a clock time, whether or not its state is available. Fails with
  /// OutOfRange if it is outside the extent, and with InvalidArgument if it is not safe. That
  /// message gives the reason and the nearest safe times, and is meant to follow a colon.
  StatusOr<int64_t> CommitTimeAt(int64_t clock_us) const;

  /// Returns the safe clock times of the available states, in ascending order.
  std::vector<Period> SafePeriods() const;
  /// Returns the clock time of the end of the extent.
  int64_t present_us() const { return present_us_; }
  /// Returns for how long the clock will still repeat earlier times, or 0 if it does not.
  int64_t RemainingRepetitionUs() const;

 private:
  /// The part of one segment that lies in the extent.
  struct Span {
    Period clock;
    Period commits;  // It may be shorter than `clock`, whose rest then has the last state.
    int64_t offset_us = 0;
  };

  /// Extends the spans over the outages between two writers that no clock contradicts.
  void AddOutages(const std::vector<ClockSegment>& segments, std::optional<int64_t> now_us);
  /// Returns the clock times that belong to several spans, in ascending order.
  std::vector<Period> RepeatedPeriods() const;
  Status UnsafeTimeError(int64_t clock_us, bool repeated) const;

  std::vector<Span> spans_;
  std::vector<Period> available_;
  int64_t present_us_;
};

}  // namespace sixfold::storage
