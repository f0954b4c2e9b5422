// Decides how long the rebuild of a copy pauses after each step, so that commits keep most of their
// throughput.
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

class RebuildThrottle {
 public:
  static constexpr double kMaxThroughputLoss =
      0.08;  // The share of commit throughput that may be lost.
  static constexpr double kInterferenceFactor =
      2;  // A step affects commits for this multiple of its duration.
  static constexpr double kMinPauseFactor =
      5;  // This keeps a single commit from often meeting a step.
  static constexpr double kMaxPauseFactor = 12;

  /// Records that a step begins, and the LSN that is durable at that time.
  void OnBegin(uint64_t now_us, Lsn durable) { last_ = {now_us, durable}; }
  /// Records that kInterferenceFactor times the duration of the step has passed since it began.
  void OnStepEnd(uint64_t now_us, Lsn durable) { Count(&during_step_, now_us, durable); }
  /// Records the end of the pause after a step.
  void OnPauseEnd(uint64_t now_us, Lsn durable) {
    Count(&during_pause_, now_us, durable);
    if (during_pause_.us < kDecayIntervalUs) return;
    for (Throughput* total : {&during_step_, &during_pause_})
      *total = {total->us / 2, total->bytes / 2};
  }
  /// Returns the pause after a step that took `took_us`.
  uint64_t PauseUs(uint64_t took_us) const {
    return static_cast<uint64_t>(PauseFactor() * static_cast<double>(took_us));
  }

 private:
  /// The measurements are halved after this much pause time.
  static constexpr uint64_t kDecayIntervalUs = 4'000'000;

  /// Accumulates elapsed time and the bytes of log that became durable in it.
  struct Throughput {
    uint64_t us = 0;
    uint64_t bytes = 0;
    double rate() const { return static_cast<double>(bytes) / static_cast<double>(us); }
  };
  struct Sample {
    uint64_t us = 0;
    Lsn durable;
  };

  void Count(Throughput* total, uint64_t now_us, Lsn durable) {
    total->us += now_us - last_.us;
    total->bytes += durable - last_.durable;
    last_ = {now_us, durable};
  }
  double PauseFactor() const {
    if (during_step_.us == 0 || during_pause_.bytes == 0) return kMaxPauseFactor;
    const double lost = 1 - during_step_.rate() / during_pause_.rate();
    return std::clamp(kInterferenceFactor * lost / kMaxThroughputLoss - 1, kMinPauseFactor,
                      kMaxPauseFactor);
  }

  Sample last_;
  Throughput during_step_;
  Throughput during_pause_;
};

}  // namespace sixfold::storage
