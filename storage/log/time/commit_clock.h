// Estimates the current commit time of a volume without the system clock, so that a wrong clock
// cannot make history expire. One thread at a time.
#pragma once

#include <algorithm>
#include <optional>

#include "core/base/clock.h"

namespace sixfold::storage {

class CommitClock {
 public:
  /// `clock` must outlive this object.
  explicit CommitClock(const Clock& clock) : clock_(clock) {}

  /// Records that the commit time has reached `commit_us`.
  void Advance(int64_t commit_us) { Set(std::max(commit_us, NowUs())); }
  /// Like Advance(), but also moves the estimate backward.
  void Set(int64_t commit_us) { origin_us_ = commit_us - MonotonicUs(); }

  /// Returns the recorded commit time plus the time that has elapsed since, or 0 if there is none.
  int64_t NowUs() const { return origin_us_ ? *origin_us_ + MonotonicUs() : 0; }

 private:
  int64_t MonotonicUs() const { return static_cast<int64_t>(clock_.MonotonicNanos() / 1000); }

  const Clock& clock_;
  std::optional<int64_t> origin_us_;
};

}  // namespace sixfold::storage
