// Lets a full recent layer accept further changes at a falling rate, until a checkpoint has made
// room. Commits then slow down instead of stopping for as long as the checkpoint takes.
//
// The layer may overflow by half of its size. The permitted rate is proportional to the square of
// the part of that allowance that is left. A client that always writes at this rate has a quarter
// of the initial rate after 10 seconds, and a sixteenth after 30 seconds.
//
// This is a pure state machine without I/O. Not thread-safe.
#pragma once

#include <algorithm>
#include <cstdint>

namespace sixfold::storage {

class RecentOverflow {
 public:
  /// A writer reports the loss of its write quorum after one second without an acknowledgement.
  static constexpr uint64_t kDelayMaxUs = 800'000;

  /// `full_bytes` is the size at which the layer is full.
  explicit RecentOverflow(uint64_t full_bytes) : allowance_bytes_(full_bytes / 2) {}

  /// Records that the full layer has accepted changes of this size.
  void Charge(uint64_t bytes) {
    used_bytes_ += bytes;
    charged_bytes_ += bytes;
  }
  /// Records that a checkpoint has removed changes of this size from the layer.
  void Refund(uint64_t bytes) { used_bytes_ -= std::min(used_bytes_, bytes); }
  /// Records that the layer is no longer full.
  void Clear() { used_bytes_ = 0; }

  /// Returns true if the layer must accept nothing more.
  bool exhausted() const { return used_bytes_ >= allowance_bytes_; }
  /// Returns the sum of all charges. It never decreases.
  uint64_t charged_bytes() const { return charged_bytes_; }
  /// Returns the time that changes of this size take at the permitted rate, up to kDelayMaxUs.
  uint64_t DelayUs(uint64_t bytes) const {
    constexpr double kAllowanceAtInitialRateUs = 10'000'000;
    if (exhausted()) return kDelayMaxUs;
    const auto left = static_cast<double>(allowance_bytes_ - used_bytes_);
    const double bytes_per_us =
        left * left / static_cast<double>(allowance_bytes_) / kAllowanceAtInitialRateUs;
    return static_cast<uint64_t>(
        std::min<double>(static_cast<double>(bytes) / bytes_per_us, kDelayMaxUs));
  }

 private:
  const uint64_t allowance_bytes_;
  uint64_t used_bytes_ = 0;
  uint64_t charged_bytes_ = 0;
};

}  // namespace sixfold::storage
