// A number in shared memory that is stored twice, so that corruption cannot move it in the
// direction that would make a reader return wrong rows. It has one writer and any number of
// readers, and needs no lock.
//
// The two words differ briefly during a store, and permanently after corruption. A reader cannot
// tell these cases apart, so it takes the safer of the two. If they are too far apart to be
// successive values, it takes the safest possible value. The writer detects corruption with
// intact().
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace sixfold::storage {

/// The direction in which an error is harmless. For example, an applied LSN that is too low only
/// delays a reader, and a floor (the oldest readable LSN) that is too high only makes a read fail.
enum class Safer { kLower, kHigher };

template <Safer kSafer>
class MirroredNumber {
 public:
  /// The value that load() returns if the words are too far apart, as in memory that is all zeros.
  static constexpr uint64_t kSafest = kSafer == Safer::kLower ? 0 : UINT64_MAX;

  uint64_t load(std::memory_order order = std::memory_order_seq_cst) const {
    const uint64_t mirror = masked_.load(order) ^ kMask;
    const uint64_t value = value_.load(order);
    if (value == mirror) [[likely]]
      return value;
    const auto [lower, higher] = std::minmax(value, mirror);
    if (higher - lower > kMaxStep) return kSafest;
    return kSafer == Safer::kLower ? lower : higher;
  }

  void store(uint64_t value, std::memory_order order = std::memory_order_seq_cst) {
    value_.store(value, std::memory_order_release);
    masked_.store(value ^ kMask, order);
  }

  /// Returns true if the two words agree. Meaningful only while no store is under way.
  bool intact() const { return value_.load() == (masked_.load() ^ kMask); }

 private:
  static constexpr uint64_t kMask = 0x9e3779b9'7f4a7c15;
  static constexpr uint64_t kMaxStep = uint64_t{1} << 44;

  std::atomic<uint64_t> value_;
  std::atomic<uint64_t> masked_;
};

}  // namespace sixfold::storage
