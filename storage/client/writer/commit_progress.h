// CommitProgress measures when a writer was last able to commit. That takes two things: a write
// quorum must store the log, and the writer's instance must be able to read it afterwards.
//
// All times are in milliseconds of the writer's monotonic clock.
#pragma once

#include <algorithm>
#include <atomic>
#include <utility>

#include "storage/client/writer/confirmations.h"

namespace sixfold::storage {

class CommitProgress {
 public:
  /// Returns the last time at which a commit is known to have been possible. Any thread.
  uint64_t confirmed_ms() const { return std::min(durable_ms_.load(), readable_ms_.load()); }

  /// Records that a write quorum has made a write durable.
  void OnDurable(uint64_t at_ms) { Raise(durable_ms_, at_ms); }
  /// Records the copies that a probe has found writable. Call it only while no batch is in flight.
  void OnWritable(const Membership& membership, uint64_t sent_ms,
                  const std::vector<CopyId>& copies) {
    writable_.Add(copies, sent_ms);
    OnDurable(writable_.QuorumTime(membership, &Membership::IsWriteQuorum).value_or(0));
  }
  /// Assumes that commits are readable at `now_ms`. The next measurement replaces the assumption,
  /// because a stall may have begun before the promotion.
  void AssumeReadable(uint64_t now_ms) {
    is_assumed_ = true;
    readable_ms_.store(now_ms);
  }
  /// Records that new commits have not become readable for `stall_ms`.
  void OnReadStall(uint64_t stall_ms, uint64_t now_ms) {
    read_stall_ms_ = stall_ms;
    const uint64_t at_ms = now_ms > stall_ms ? now_ms - stall_ms : kLongAgoMs;
    if (std::exchange(is_assumed_, false)) return readable_ms_.store(at_ms);
    Raise(readable_ms_, at_ms);
  }
  /// Records that the instance's AZ stores the log. Its next probe may be waiting behind that log,
  /// so the result of the last one continues to apply.
  void OnHomeAck(uint64_t now_ms) { OnReadStall(read_stall_ms_, now_ms); }

 private:
  static constexpr uint64_t kLongAgoMs = 1;  // In a status page, 0 stands for "not a writer".

  static void Raise(std::atomic<uint64_t>& time_ms, uint64_t to_ms) {
    if (to_ms > time_ms.load(std::memory_order_relaxed)) time_ms.store(to_ms);
  }

  Confirmations writable_;
  uint64_t read_stall_ms_ = 0;
  bool is_assumed_ = false;
  std::atomic<uint64_t> durable_ms_{0};
  std::atomic<uint64_t> readable_ms_{0};
};

}  // namespace sixfold::storage
