// The group commit policy: decides when the writer sends the next batch of commits.
//
// Whatever its size, a batch costs each of the three storage daemons two direct writes and their
// wake-ups, and costs the writer six acknowledgements. A few large batches are therefore better
// than many small ones. A single commit, however, should not be delayed.
//
// Rules
// 1. If no batch is in flight, the waiting commits are sent as soon as they number about half of
//    the recently active committers, and after kGroupCommitDelayUs at the latest. All sessions of a
//    batch resume together when it becomes durable. Without the delay, the first of them to commit
//    again would be sent alone, just ahead of the others.
// 2. Commits that arrive while a batch is in flight wait and are sent together. With 8 connections
//    on one disk, a second batch in flight was measured to cost an eighth of the throughput of
//    small transactions. With 64 connections in two alternating halves it cost a sixth (43,000
//    instead of 52,000 commits per second), because each commit used a quarter more CPU time.
// 3. A full batch gains nothing by waiting, so it may be sent while another one is in flight. This
//    keeps the disks busy during large transactions. It does not apply while acknowledgements are
//    slow, because daemons that apply backpressure would then have to accept two batches at a time.
// 4. Before these rules apply, commits may wait for more commits on a busy host (commit_delay.h).
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "storage/client/writer/commit_delay.h"

namespace sixfold::storage {

/// Estimates the number of concurrent committers and applies the rules above. Not thread-safe.
class BatchPace {
 public:
  static constexpr size_t kMaxFullBatchesInFlight = 2;
  static constexpr uint64_t kGroupCommitDelayUs = 200;
  static constexpr uint64_t kRecentWindowUs = 20'000;
  static constexpr uint64_t kSlowAckUs = 400'000;

  /// Records that batches with `decided` commits became durable while `waiting` commits were
  /// queued.
  void OnDurable(size_t decided, size_t waiting, uint64_t now_us) {
    previous_committers_ = now_us - durable_us_ < kRecentWindowUs ? last_committers_ : 0;
    last_committers_ = decided + waiting;
    durable_us_ = now_us;
    acks_are_slow_ = now_us - sent_us_.value_or(now_us) >= kSlowAckUs;
  }
  /// Records that a batch was sent.
  void OnSent(uint64_t now_us) {
    delay_start_us_ = 0;
    sent_us_ = now_us;
  }

  /// Returns true if a batch of the `waiting` commits (at least one) may be sent now. `in_flight`
  /// is the number of batches that are not durable yet. `full` means that the commits fill a batch.
  bool MaySend(size_t in_flight, size_t waiting, bool full, uint64_t now_us) {
    if (full) return in_flight < (acks_are_slow_ ? 1 : kMaxFullBatchesInFlight);
    if (in_flight > 0) return false;
    if (waiting >= TargetCommits(now_us)) return true;
    if (delay_start_us_ == 0) delay_start_us_ = now_us;
    return now_us - delay_start_us_ >= kGroupCommitDelayUs;
  }

  /// Returns the number of commits at which a batch is sent without waiting for more.
  size_t TargetCommits(uint64_t now_us) const {
    if (now_us - durable_us_ >= kRecentWindowUs) return 1;
    return std::max<size_t>((std::max(last_committers_, previous_committers_) + 1) / 2, 1);
  }

  CommitDelay& commit_delay() { return commit_delay_; }

 private:
  CommitDelay commit_delay_;
  size_t last_committers_ = 0;  // The commits decided or waiting at the last OnDurable().
  /// The value of last_committers_ before that call; 0 if it was not recent.
  size_t previous_committers_ = 0;
  uint64_t durable_us_ = 0;
  std::optional<uint64_t> sent_us_;  // The time of the last batch.
  bool acks_are_slow_ = false;
  uint64_t delay_start_us_ = 0;  // The start of the current group commit delay; 0 if there is none.
};

}  // namespace sixfold::storage
