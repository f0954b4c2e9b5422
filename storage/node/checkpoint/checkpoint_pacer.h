// Spreads one checkpoint over its daemon's turn (checkpoint_schedule.h), so that commits lose a
// small, even share of the host and not all of it for some seconds. PostgreSQL does the same with
// `checkpoint_completion_target`.
//
// The home thread reports how much of the turn is used up. The copies get equal, consecutive parts
// of the turn, and a thread that is ahead of its part pauses between keys.
//
// Invariants:
// 1. A checkpoint that is not ahead never waits. Under a bulk load the turn is used up at once, and
//    the copies are written in parallel at full speed.
// 2. A thread pauses at most seven times as long as it has worked, so a small checkpoint is short.
//
// Thread-safe.
#pragma once

#include <cstdint>
#include <memory>

#include "core/base/clock.h"
#include "core/base/mutex.h"
#include "storage/copy/checkpoint/checkpoint_batch.h"

namespace sixfold::storage {

class CheckpointPacer {
 public:
  /// `clock` must outlive this object.
  CheckpointPacer(const Clock& clock, size_t copies) : clock_(clock), copies_(copies) {}

  /// Reports that the fraction `used` of the turn has passed. A value below an earlier one has no
  /// effect.
  void SetTurnUsed(double used);
  /// Ends all pauses for the rest of the checkpoint.
  void Hurry() { SetTurnUsed(1); }

  /// Blocks until the part of `copy` has begun, or the copies before it have finished.
  void AwaitPart(size_t copy);
  /// Records that a copy has finished, whether or not it has succeeded.
  void FinishPart();
  /// Returns a batch with the keys of `source`, whose iterators pause while `copy` is ahead. It has
  /// no dropped prefixes or group changes. `source` and this object must outlive it.
  std::unique_ptr<CheckpointBatch> Pace(CheckpointBatch& source, size_t copy);
  /// Returns how long `copy` should pause if it has read the fraction `done` of its keys, and has
  /// worked for `worked_us` since its last pause.
  uint64_t PauseMicros(size_t copy, double done, uint64_t worked_us) const;

 private:
  class PacedBatch;
  class PacedIterator;

  /// Returns true if the turn has not reached the fraction `done` of the part of `copy`.
  bool IsAhead(size_t copy, double done) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const Clock& clock_;
  const size_t copies_;
  mutable Mutex mutex_;
  ConditionVariable changed_;
  double used_ ABSL_GUARDED_BY(mutex_) = 0;
  size_t finished_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace sixfold::storage
