// WorkerLimit limits the number of threads that execute statements at the same time. A thread needs
// a permit to execute. It gives the permit up while it blocks, and shares it in time slices with
// the threads that are waiting for one.
//
// Invariants
// 1. Threads that want to start a statement and threads that want to continue one wait in separate
//    queues, which take turns. Any number of long statements therefore delays a short one by only
//    two time slices, and short statements cannot starve long ones.
// 2. If no permit changes hands for `stall_us` while a thread waits, all permits are revoked. Their
//    holders may be waiting for a disk, or for a mutex that a waiting thread holds. They keep
//    running, and queue again at their next call of Yield().
//
// The class is thread-safe. Without a limit, its methods take no lock.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <deque>

#include "core/base/clock.h"
#include "core/base/mutex.h"

namespace sixfold::server {

class WorkerLimit {
 public:
  static constexpr uint64_t kUnlimited = 0;
  static constexpr int64_t kDefaultStallUs = 20'000;

  /// Holds the permit of one thread, if it has one.
  struct Permit {
    uint64_t generation = 0;  // The permit is valid if this is the limit's current generation.
    uint64_t granted_ns = 0;
  };
  enum class Queue : uint8_t { kStarting, kContinuing };

  explicit WorkerLimit(int64_t stall_us = kDefaultStallUs) : stall_us_(stall_us) {}

  /// Changes the number of permits. Threads beyond a lower limit stop after their time slices.
  void SetLimit(uint64_t workers);

  /// Returns true if the thread must call Yield() before it executes more, because it has no permit
  /// or its time slice has ended.
  bool MustYield(const Permit& permit) const;
  /// Gives up the thread's permit, if it has one, and waits for a new one.
  void Yield(Permit& permit, Queue queue);
  /// Gives up the thread's permit, if it has one.
  void Release(Permit& permit);

  /// Returns the number of threads that are waiting for a permit.
  size_t waiting() const;
  /// Returns the total time that threads have waited for permits.
  uint64_t waited_ns() const { return waited_ns_.load(std::memory_order_relaxed); }

 private:
  struct Waiter {
    ConditionVariable granted;
    Permit permit;
  };

  void ReleaseLocked(Permit& permit) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Hands out the free permits.
  void Grant() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void RevokeIfStalled() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const int64_t stall_us_;
  SystemClock clock_;
  // These change only under the mutex, but are read without it.
  std::atomic<uint64_t> limit_{kUnlimited};
  std::atomic<uint64_t> generation_{1};
  std::atomic<bool> contended_{false};  // True if a thread waits or there are too many holders.
  std::atomic<uint64_t> waited_ns_{0};

  mutable Mutex mutex_;
  std::array<std::deque<Waiter*>, 2> queues_ ABSL_GUARDED_BY(mutex_);  // Indexed by Queue.
  size_t next_queue_ ABSL_GUARDED_BY(mutex_) = 0;
  uint64_t holders_ ABSL_GUARDED_BY(mutex_) = 0;
  uint64_t last_grant_ns_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace sixfold::server
