// Assigns commit times and commit numbers to batches, at the moment when they get their LSNs.
//
// Invariants
// 1. Each batch has a later time than the batch before it, so the order of times is the order of
//    LSNs.
// 2. An epoch starts at the time of the system clock, as far as invariant 1 allows. Its commit
// times
//    then advance with the elapsed time. A step of the clock starts a new segment instead of
//    changing them (storage/log/time/clock_history.h).
// 3. Numbers are dense: a batch's number exceeds the previous one by the transactions that it
//    commits.
//
// Must be used only on the writer's thread.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "storage/log/batch.h"
#include "storage/log/time/clock_comparison.h"

namespace sixfold::storage {

class CommitSequence {
 public:
  explicit CommitSequence(const Clock& clock) : clock_(clock) {}

  /// Makes the next batch start an epoch after a batch that has the stamp `last`. If `clocks` cast
  /// doubt on this host's clock, that batch gets their time, and the difference follows as a step.
  void ContinueFrom(const CommitStamp& last, const ClockComparison& clocks);
  /// Sets the times and the number of the next batch, which commits `commits` transactions.
  void Stamp(uint64_t commits, BatchHeader* header);
  /// Returns true if the system clock has been stepped since the last batch.
  bool HasClockStepped() const { return IsStep(ClockReading::Take(clock_)); }

  /// Returns the segment of the last batch.
  const ClockSegment& segment() const { return segment_; }
  bool has_new_segments() const { return !new_segments_.empty(); }
  /// Returns the segments of this epoch that have started since the last call.
  std::vector<ClockSegment> TakeNewSegments() { return std::exchange(new_segments_, {}); }

 private:
  bool IsStep(const ClockReading& now) const;
  /// Starts a segment with the commit time `commit_us`, or with the clock's time if that is close.
  void StartSegment(const ClockReading& now, int64_t commit_us, bool by_majority);

  const Clock& clock_;
  CommitStamp last_;
  ClockSegment segment_;
  int64_t origin_us_ = 0;  // ClockReading::origin_us() at the start of the segment.
  std::optional<ClockComparison>
      opening_clocks_;  // Set until the first batch of an epoch is stamped.
  std::vector<ClockSegment> new_segments_;
};

}  // namespace sixfold::storage
