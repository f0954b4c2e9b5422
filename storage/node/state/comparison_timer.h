// Decides when a storage daemon ends the read transactions of a comparison, which keep checkpoints
// from reusing pages. Times are monotonic, in milliseconds.
#pragma once

#include <cstdint>
#include <optional>

namespace sixfold::storage {

class ComparisonTimer {
 public:
  /// The peer must send its next request within this time of a reply. The daemon's own time does
  /// not count, because it reads with a low priority.
  static constexpr uint64_t kIdleMaxMs = 5'000;

  void Begin(uint64_t now_ms) { began_ms_ = now_ms; }
  void OnRequest() { replied_ms_.reset(); }
  void OnReply(uint64_t now_ms) { replied_ms_ = now_ms; }

  /// Returns true if the peer has gone silent, or if the comparison has lasted for `held_max_ms`.
  bool HasExpired(uint64_t now_ms, uint64_t held_max_ms) const {
    return (replied_ms_ && now_ms >= *replied_ms_ + kIdleMaxMs) ||
           now_ms - began_ms_ >= held_max_ms;
  }

 private:
  uint64_t began_ms_ = 0;
  std::optional<uint64_t> replied_ms_;  // Empty while a request is being answered.
};

}  // namespace sixfold::storage
