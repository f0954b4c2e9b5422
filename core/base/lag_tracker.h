// Measures how far a follower, such as a copy of the volume, is behind the log. The lag is the age
// of the oldest durable log position (LSN) that the follower lacks.
//
// LSNs that become durable at nearly the same time share one entry. The lag is therefore
// overestimated by at most 1 ms or 1/64 of the lag, and memory grows only with the logarithm of the
// lag. Not thread-safe.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>

#include "core/base/ids.h"

namespace sixfold {

/// Tracks the durable LSN and the position of one follower, and derives the follower's lag.
class LagTracker {
 public:
  /// Records that the log was durable up to `lsn` at `at_ns` (monotonic).
  void RecordDurable(Lsn lsn, uint64_t at_ns) {
    if (lsn <= durable_) return;
    durable_ = lsn;
    if (!pending_.empty() && at_ns < pending_.back().since_ns + ResolutionNanos()) {
      pending_.back().lsn = lsn;
    } else {
      pending_.push_back({lsn, at_ns});
    }
  }

  /// Records the follower's position. It may move backward, as it does when a copy is rebuilt.
  void RecordReached(Lsn lsn, uint64_t now_ns) {
    while (!pending_.empty() && pending_.front().lsn <= lsn) pending_.pop_front();
    if (pending_.empty() && lsn < durable_) pending_.push_back({durable_, now_ns});
  }

  /// Returns true if the follower lacks part of the durable log.
  bool behind() const { return !pending_.empty(); }

  /// Returns the lag in nanoseconds, or 0 if the follower has everything.
  uint64_t LagNanos(uint64_t now_ns) const {
    return behind() && now_ns > pending_.front().since_ns ? now_ns - pending_.front().since_ns : 0;
  }

 private:
  struct Entry {
    Lsn lsn;
    uint64_t since_ns;
  };

  /// Returns the period within which new LSNs share the newest entry.
  uint64_t ResolutionNanos() const {
    return std::max<uint64_t>(1'000'000, LagNanos(pending_.back().since_ns) / 64);
  }

  Lsn durable_;
  std::deque<Entry> pending_;  // Ascending in both fields.
};

}  // namespace sixfold
