// Limits the time for which the background work of a daemon keeps its disks busy while commits
// arrive. Each job works on both copies of the AZ, so one budget stands for each of their disks.
//
// Rules
// 1. Background work may use half of a disk's time. Daemons that share a disk divide that half.
// 2. Every step of work is charged: checkpoints, merges, splits, moves, rebuilds, scrubs and
// exports.
// 3. Work that can wait pauses after a step until the debt is paid. The pause is limited to a
// multiple of the step, so that other work cannot starve it.
// 4. Nothing is owed while no commits arrive.
//
// This is a pure state machine without I/O. It affects only timing. Not thread-safe.
#pragma once

#include <algorithm>
#include <cstdint>

namespace sixfold::storage {

class DiskBudget {
 public:
  static constexpr uint64_t kDebtMaxUs = 1'000'000;
  static constexpr uint64_t kQuietUs = 500'000;

  /// `daemons` is the number of daemons that use the same disks.
  explicit DiskBudget(uint64_t daemons) : cost_factor_(2 * daemons) {}

  /// Records that the log has grown.
  void OnCommits(uint64_t now_us) { quiet_at_us_ = now_us + kQuietUs; }

  /// Charges a step that has just ended.
  void Charge(uint64_t began_us, uint64_t now_us) {
    const uint64_t paid_at_us =
        std::max(paid_at_us_, began_us) + cost_factor_ * (now_us - began_us);
    paid_at_us_ = now_us < quiet_at_us_ ? std::min(paid_at_us, now_us + kDebtMaxUs) : 0;
  }

  /// Returns the pause after a step that has just been charged.
  uint64_t PauseUs(uint64_t began_us, uint64_t now_us) const {
    return std::min(paid_at_us_ - std::min(paid_at_us_, now_us),
                    2 * cost_factor_ * (now_us - began_us));
  }

 private:
  const uint64_t cost_factor_;
  uint64_t quiet_at_us_ = 0;
  uint64_t paid_at_us_ = 0;
};

}  // namespace sixfold::storage
