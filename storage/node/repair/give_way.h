// Decides how long a rebuild pauses after each step, so that commits keep most of their throughput.
//
// The throttle compares the log throughput during a step with the throughput during the pause after
// it, and sets the pause so that commits lose about 8%. The time right after a step counts as part
// of it, because the disk is still writing. If the copy has a disk to itself, the steps cost little
// and the pauses are short. The rebuild always makes progress: even if commits stall during a step,
// the pause is at most kMaxPauseFactor times as long as the step.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/base/ids.h"

namespace sixfold::storage {

class GiveWay {
 public:
  static constexpr double kLossMost = 0.08;  // The share of commit throughput that may be lost.
  static constexpr double kHeldUp = 2;  // A step affects commits for this multiple of its duration.
  static constexpr double kRestsLeast = 5;  // This keeps a single commit from often meeting a step.
  static constexpr double kRestsMost = 12;

  /// Records that a step begins, and the LSN that is durable at that time.
  void OnBegin(uint64_t now_us, Lsn durable) { last_ = {now_us, durable}; }
  /// Records that kInterferenceFactor times the duration of the step has passed since it began.
  void OnWorked(uint64_t now_us, Lsn durable) { Count(&beside_, now_us, durable); }
  /// Records the end of the pause after a step.
  void OnRested(uint64_t now_us, Lsn durable) {
    Count(&resting_, now_us, durable);
    if (resting_.us < kRememberedUs) return;
    for (Seen* seen : {&beside_, &resting_}) *seen = {seen->us / 2, seen->bytes / 2};
  }
  /// Returns the pause after a step that took `took_us`.
  uint64_t RestUs(uint64_t took_us) const {
    return static_cast<uint64_t>(Rests() * static_cast<double>(took_us));
  }

 private:
  /// The measurements are halved after this much pause time.
  static constexpr uint64_t kRememberedUs = 4'000'000;

  /// Accumulates elapsed time and the bytes of log that became durable in it.
  struct Seen {
    uint64_t us = 0;
    uint64_t bytes = 0;
    double pace() const { return static_cast<double>(bytes) / static_cast<double>(us); }
  };
  struct Moment {
    uint64_t us = 0;
    Lsn durable;
  };

  void Count(Seen* seen, uint64_t now_us, Lsn durable) {
    seen->us += now_us - last_.us;
    seen->bytes += durable - last_.durable;
    last_ = {now_us, durable};
  }
  double Rests() const {
    if (beside_.us == 0 || resting_.bytes == 0) return kRestsMost;
    const double lost = 1 - beside_.pace() / resting_.pace();
    return std::clamp(kHeldUp * lost / kLossMost - 1, kRestsLeast, kRestsMost);
  }

  Moment last_;
  Seen beside_;
  Seen resting_;
};

}  // namespace sixfold::storage
