// Assigns commit times and commit numbers to batches, at the moment when they get their LSNs.
//
// Invariants
// 1. Each batch has a later time than the batch before it, so the order of times is the order of
//    LSNs. While the wall clock is behind the last time, each batch advances it by one microsecond.
// 2. Numbers are dense: a batch's number exceeds the previous one by the transactions that it
// commits.
//
// A new epoch continues from the last batch of the recovered log. Must be used only on the writer's
// thread.
#pragma once

#include <cstdint>

#include "core/base/clock.h"
#include "storage/log/batch.h"

namespace sixfold::storage {

class CommitSequence {
 public:
  explicit CommitSequence(const Clock& clock) : clock_(clock) {}

  /// Makes the next batch follow a batch that has the stamp `last`.
  void ContinueFrom(const CommitStamp& last) { last_ = last; }
  /// Sets the commit time and number of the next batch, which commits `commits` transactions.
  void Stamp(uint64_t commits, BatchHeader* header);

 private:
  const Clock& clock_;
  CommitStamp last_;
  bool clock_is_behind_ = false;  // True from a warning until the clock has caught up.
};

}  // namespace sixfold::storage
