// Chooses the AZ that receives the log in groups of batches rather than batch by batch.
//
// Two AZs form a write quorum. If all three storage daemons run on the writer's host, the third
// only competes with them for CPU and disk time, and the cost of a write hardly depends on its
// size. LogShipper therefore holds back that AZ's batches for some milliseconds. A commit
// still needs four of the six copies, and every copy still receives every batch.
//
// Rules
// 1. An AZ is a candidate only while the other two can form a write quorum.
// 2. If the deferred AZ was needed for a quorum, another AZ is slow. The next candidate is deferred
//    instead, for kSuspensionUs. After that, the first candidate is tried again.
// 3. If that happens several times in a row, deferring delays commits, and it is suspended.
//
// This is a pure state machine without I/O. It affects only timing, never correctness.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace sixfold::storage {

/// Applies the rules above. AZs are identified by the position of their link. Not thread-safe.
class DeferredAz {
 public:
  static constexpr int kMaxConsecutiveMisses = 3;
  static constexpr uint64_t kSuspensionUs = 200'000;

  /// Sets the AZs that may be deferred, in the order of preference.
  void set_candidates(std::vector<size_t> candidates) { candidates_ = std::move(candidates); }

  bool IsCandidate(size_t az) const { return std::ranges::contains(candidates_, az); }

  /// Returns true if the other AZs have taken so long for a batch that the deferred AZ should get
  /// it.
  bool IsLate(uint64_t waited_us) const { return waited_us >= 3 * usual_latency_us_; }

  /// Returns the AZ to defer, or nothing if every AZ must receive each batch at once.
  std::optional<size_t> Choose(uint64_t now_us) const {
    if (candidates_.empty() || now_us < suspended_until_us_) return std::nullopt;
    return candidates_[TurnAt(now_us) % candidates_.size()];
  }

  /// Records that a batch became durable while an AZ was deferred. `needed` is true if the write
  /// quorum included a copy of that AZ.
  void OnDurable(bool needed, uint64_t latency_us, uint64_t now_us) {
    if (!needed) usual_latency_us_ = (7 * usual_latency_us_ + latency_us) / 8;
    misses_ = needed ? misses_ + 1 : 0;
    if (needed) {
      turn_ = TurnAt(now_us) + 1;
      turn_until_us_ = now_us + kSuspensionUs;
    }
    if (misses_ < kMaxConsecutiveMisses) return;
    misses_ = 0;
    suspended_until_us_ = now_us + kSuspensionUs;
  }

 private:
  size_t TurnAt(uint64_t now_us) const { return now_us < turn_until_us_ ? turn_ : 0; }

  std::vector<size_t> candidates_;
  size_t turn_ = 0;
  uint64_t turn_until_us_ = 0;
  int misses_ = 0;  // The number of consecutive batches for which the deferred AZ was needed.
  uint64_t suspended_until_us_ = 0;
  uint64_t usual_latency_us_ = 0;  // A moving average of the time until a batch is durable.
};

}  // namespace sixfold::storage
