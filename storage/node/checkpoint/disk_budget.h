// Limits the time for which the background work of a daemon keeps its disks busy while commits
// arrive. Each job works on both copies of the AZ, so one budget stands for each of their disks.
//
// Rules
// 1. Background work may use a quarter of a disk's time. Daemons that share a disk divide it.
// 2. Every step is charged: checkpoints, merges, splits, moves, rebuilds, scrubs and exports.
// 3. Work that can wait pauses after a step until the debt is paid. The pause is limited to a
//    multiple of the step, so that other work cannot starve it.
// 4. Scrubs and exports together stay within the budget, however many of them are running. An
//    urgent request (Compare::urgent) is charged, but does not pause.
// 5. Nothing is owed while no commits arrive.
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
  explicit DiskBudget(uint64_t daemons) : cost_factor_(4 * daemons) {}

  /// Records that the log has grown.
  void OnCommits(uint64_t now_us) { quiet_at_us_ = now_us + kQuietUs; }

  /// Charges a step that has just ended.
  void Charge(uint64_t began_us, uint64_t now_us) {
    began_us_ = began_us;
    ended_us_ = now_us;
    paid_at_us_ = WithLastStep(paid_at_us_);
  }

  /// Returns the pause after the step that has just been charged (rule 3).
  uint64_t PauseUs() const {
    return std::min(TimeUntil(paid_at_us_), 2 * cost_factor_ * (ended_us_ - began_us_));
  }

  /// Counts the step that has just been charged as one of a scrub or an export, and returns the
  /// pause after it in microseconds (rules 3 and 4).
  uint64_t DeferAfterLastStep() {
    deferred_paid_at_us_ = WithLastStep(deferred_paid_at_us_);
    return std::max(PauseUs(), TimeUntil(deferred_paid_at_us_));
  }

 private:
  /// Returns the time at which a debt is paid if the last step is added to it.
  uint64_t WithLastStep(uint64_t paid_at_us) const {
    if (ended_us_ >= quiet_at_us_) return 0;
    const uint64_t cost_us = cost_factor_ * (ended_us_ - began_us_);
    return std::min(std::max(paid_at_us, began_us_) + cost_us, ended_us_ + kDebtMaxUs);
  }
  uint64_t TimeUntil(uint64_t at_us) const { return at_us - std::min(at_us, ended_us_); }

  const uint64_t cost_factor_;
  uint64_t quiet_at_us_ = 0;
  uint64_t began_us_ = 0;  // The start of the last step.
  uint64_t ended_us_ = 0;  // The end of the last step.
  uint64_t paid_at_us_ = 0;
  uint64_t deferred_paid_at_us_ = 0;  // This debt counts only scrubs and exports.
};

}  // namespace sixfold::storage
