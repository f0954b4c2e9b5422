// How often and how fast the copies are looked through (log_scrub.h, base_scrub.h).
#pragma once

#include <cstddef>
#include <cstdint>

namespace sixfold::storage {

struct ScrubOptions {
  uint64_t interval_ms = 86'400'000;  // from the end of a pass to the next one; 0: none is made
  uint64_t bytes_per_s = 16 << 20;    // of logs, and as much of rows
  size_t range_bytes = 1 << 20;       // of rows, compared at once
  uint64_t session_ms = 1'000;        // drains wait so long at most, then it is their turn

  /// The first pass does not wait for as long: many a daemon does not live a day.
  uint64_t FirstMs() const { return interval_ms < 600'000 ? interval_ms : 600'000; }
  uint64_t PauseMs(size_t bytes) const { return bytes * 1'000 / (bytes_per_s + 1); }
};

}  // namespace sixfold::storage
