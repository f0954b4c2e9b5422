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

#include "storage/log/batch.h"
#include "storage/log/time/clock_history.h"

namespace sixfold::storage {

class CommitSequence {
 public:
  explicit CommitSequence(const Clock& clock) : clock_(clock) {}

  /// Makes the next batch start an epoch after a batch that has the stamp `last`.
  void ContinueFrom(const CommitStamp& last);
  /// Sets the times and the number of the next batch, which commits `commits` transactions.
  void Stamp(uint64_t commits, BatchHeader* header);
  /// Returns true if the system clock has been stepped since the last batch.
  bool HasClockStepped() const { return IsStep(ClockReading::Take(clock_)); }

  /// Returns the segment of the last batch.
  const ClockSegment& segment() const { return segment_; }
  /// Returns true until TakeUnindexedSegment() has returned the current segment.
  bool has_unindexed_segment() const { return !indexed_; }
  /// Returns the current segment once, for the commit time index, and then null.
  const ClockSegment* TakeUnindexedSegment();

 private:
  bool IsStep(const ClockReading& now) const;
  /// Starts a segment with the commit time `commit_us`, or with the clock's time if that is close.
  void StartSegment(const ClockReading& now, int64_t commit_us);

  const Clock& clock_;
  CommitStamp last_;
  ClockSegment segment_;
  int64_t origin_us_ = 0;  // ClockReading::origin_us() at the start of the segment.
  bool starts_epoch_ = true;
  bool indexed_ = false;
};

}  // namespace sixfold::storage
