// Provides the time by which backups expire. A wall clock that is briefly ahead, for example after
// a boot or a bad time server, would otherwise expire the whole backup at once.
#pragma once

#include <algorithm>
#include <optional>

#include "core/base/clock.h"

namespace sixfold::storage::backup {

/// Follows a forward step of the wall clock only after it has lasted. One thread at a time.
class SettledClock {
 public:
  /// `clock` must outlive this object. A `settle_ms` of 0 follows every step at once.
  SettledClock(const Clock& clock, uint64_t settle_ms) : clock_(clock), settle_ms_(settle_ms) {}

  /// Returns the settled time, given that the wall clock shows `now_us`. It is never later than
  /// `now_us`. Returns 0 until `settle_ms` have passed since the first call.
  int64_t TimeAt(int64_t now_us) {
    const uint64_t now_ms = clock_.MonotonicMillis();
    const int64_t monotonic_us = static_cast<int64_t>(now_ms) * 1000;
    const int64_t offset_us = now_us - monotonic_us;
    if (!period_) period_ = {now_ms, offset_us};
    period_->lowest_offset_us = std::min(period_->lowest_offset_us, offset_us);
    if (now_ms - period_->start_ms >= settle_ms_) {
      settled_offset_us_ = settle_ms_ == 0 ? offset_us : period_->lowest_offset_us;
      period_ = {now_ms, offset_us};
    }
    return settled_offset_us_ ? monotonic_us + std::min(*settled_offset_us_, offset_us) : 0;
  }

 private:
  /// An offset is the wall-clock time minus the monotonic time.
  struct Period {
    uint64_t start_ms;
    int64_t lowest_offset_us;
  };

  const Clock& clock_;
  const uint64_t settle_ms_;
  std::optional<Period> period_;
  std::optional<int64_t> settled_offset_us_;  // The lowest offset of the last complete period.
};

}  // namespace sixfold::storage::backup
