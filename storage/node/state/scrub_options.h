// Defines how often and how fast the copies are scrubbed (storage/node/scrub).
#pragma once

#include <cstddef>
#include <cstdint>

namespace sixfold::storage {

struct ScrubOptions {
  uint64_t interval_ms = 86'400'000;  // The time between two passes; 0 disables scrubbing.
  uint64_t bytes_per_s = 16 << 20;    // The read rate, for each log and for the rows.
  size_t range_bytes = 1 << 20;       // The bytes of rows that are compared in one request.
  uint64_t session_ms = 1'000;        // The time for which a peer keeps its rows readable.

  /// Returns the delay before the first pass. It is at most ten minutes, because many daemons are
  /// restarted before a whole interval has passed.
  uint64_t FirstMs() const { return interval_ms < 600'000 ? interval_ms : 600'000; }
  /// Returns the pause that keeps to the read rate after reading `bytes`.
  uint64_t PauseMs(size_t bytes) const { return bytes * 1'000 / (bytes_per_s + 1); }
};

}  // namespace sixfold::storage
