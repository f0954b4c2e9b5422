// Counts the bytes in the temporary files of all statements of an instance. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>

namespace sixfold::plan {

class TemporarySpace {
 public:
  /// Reserves room for `bytes` more. `limit_bytes` is the limit for all files together. If it is 0,
  /// they may take half of the space that their file system would have free without them;
  /// `free_bytes` is the space that is free now. Throws ER_RECORD_FILE_FULL (1114), and reserves
  /// nothing, if the limit would be exceeded.
  void Reserve(uint64_t bytes, uint64_t limit_bytes, uint64_t free_bytes);
  void Release(uint64_t bytes) { used_bytes_.fetch_sub(bytes, std::memory_order_relaxed); }

 private:
  std::atomic<uint64_t> used_bytes_{0};
};

}  // namespace sixfold::plan
