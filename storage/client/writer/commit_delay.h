// Decides how long a commit may wait for others to join its batch while the host's CPUs are busy.
//
// Transactions of several statements reach their commits one by one. With fast disks, a batch then
// holds only a few commits, and its fixed cost takes CPU time from the statements. Waiting for more
// commits raises the throughput, as PostgreSQL's `commit_delay` does, but needs no tuning here.
//
// Rules
// 1. No commit is delayed unless the CPUs are busy. Idle CPUs would gain nothing from the wait.
// 2. The delay is at most half as long as the transaction has run, and at most kMaxUs.
// 3. A commit is delayed only if, at the recent rate, another is expected within the delay. A
// single
//    connection therefore never waits.
//
// The delay comes before the commit has an LSN. It affects only timing, never durability.
#pragma once

#include <absl/functional/function_ref.h>

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace sixfold::storage {

/// Applies the rules above. Any thread may call DelayUs(). The other members belong to the writer's
/// thread.
class CommitDelay {
 public:
  static constexpr uint64_t kMaxUs = 4'000;

  /// Counts commits that have been sent.
  void CountCommits(uint64_t commits) { commits_ += commits; }

  /// Measures the commit rate since the previous call. `cpus_are_busy` is called only if that rate
  /// is high enough for any delay.
  void Update(uint64_t now_us, absl::FunctionRef<bool()> cpus_are_busy) {
    const uint64_t interval_us = commits_ == 0 ? UINT64_MAX : (now_us - updated_us_) / commits_;
    const bool useful = interval_us <= kMaxUs && cpus_are_busy();
    min_delay_us_.store(useful ? interval_us : UINT64_MAX, std::memory_order_relaxed);
    commits_ = 0;
    updated_us_ = now_us;
  }

  /// Returns the delay for the commit of a transaction that has run for `duration_us`, or 0.
  uint64_t DelayUs(uint64_t duration_us) const {
    const uint64_t delay_us = std::min(duration_us / 2, kMaxUs);
    return delay_us >= min_delay_us_.load(std::memory_order_relaxed) ? delay_us : 0;
  }

 private:
  uint64_t commits_ = 0;
  uint64_t updated_us_ = 0;
  std::atomic<uint64_t> min_delay_us_ = UINT64_MAX;
};

}  // namespace sixfold::storage
