// WaitMeter tracks what a session is waiting for and accumulates the duration of its waits.
//
// Code that is about to wait first stores the reason in wait_reason(). BeginBlocking() and
// EndBlocking() are then called by the BlockingScope (core/base/blocking.h) around the wait, or by
// the Committer if the session waits for a commit without a thread. A wait therefore costs two
// clock reads, and a statement that does not wait costs none. Blocking without a stored reason,
// such as writing to a slow client, does not count as a wait.
//
// The session's thread records waits. Any thread may read or reset the statistics.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <string_view>

#include "core/base/blocking.h"
#include "core/engine/txn/transaction.h"

namespace sixfold {
class Clock;
}

namespace sixfold::server {

/// Returns the performance_schema event name for `what`, or an empty string for kNothing.
/// Performance Insights uses the same name without the prefix "wait/".
std::string_view WaitEvent(txn::WaitFor what);

/// The number and duration of the waits of one kind.
struct WaitStats {
  uint64_t count = 0, total_ns = 0, min_ns = UINT64_MAX, max_ns = 0;

  void Add(const WaitStats& other);
};

/// Wait statistics indexed by txn::WaitFor.
using WaitsByKind = std::array<WaitStats, static_cast<size_t>(txn::WaitFor::kCommit) + 1>;

/// Adds the statistics in `more` to those in `all`.
void AddWaits(WaitsByKind* all, const WaitsByKind& more);

class WaitMeter final : public BlockingHook {
 public:
  struct Wait {
    txn::WaitFor what = txn::WaitFor::kNothing;  // kNothing if the session has not waited yet.
    /// The monotonic start time, and the duration (so far, if the wait is in progress).
    uint64_t began_ns = 0, duration_ns = 0;
    bool in_progress = false;
  };

  explicit WaitMeter(const Clock& clock) : clock_(clock) {}

  /// Returns the variable in which callers store the reason for a wait. The reason must be set
  /// before the wait begins and stay set until it ends.
  std::atomic<txn::WaitFor>* wait_reason() { return &waits_for_; }
  txn::WaitFor waits_for() const { return waits_for_.load(std::memory_order_relaxed); }
  /// Begins a wait. Does nothing if no reason is stored or a wait is already in progress.
  void BeginBlocking() override;
  /// Ends the wait and adds it to the statistics. Does nothing if no wait is in progress.
  void EndBlocking() override;

  void BeginStatement() { statement_lock_ns_.store(0, std::memory_order_relaxed); }
  /// Returns the total duration of the current statement's completed lock waits, in nanoseconds.
  /// GET_LOCK(), SLEEP() and commit waits are not included.
  uint64_t statement_lock_ns() const { return statement_lock_ns_.load(std::memory_order_relaxed); }
  /// Returns the wait in progress, or else the most recent one.
  Wait last() const;
  /// Returns the statistics of all completed waits since the last Reset().
  WaitsByKind stats() const;
  void Reset();

 private:
  struct Kind {
    std::atomic<uint64_t> count{0}, total_ns{0}, min_ns{UINT64_MAX}, max_ns{0};
  };

  const Clock& clock_;
  std::atomic<txn::WaitFor> waits_for_{txn::WaitFor::kNothing};
  std::atomic<txn::WaitFor> last_{txn::WaitFor::kNothing};
  std::atomic<uint64_t> began_ns_{0}, duration_ns_{0};
  std::atomic<bool> in_progress_{false};
  std::atomic<uint64_t> statement_lock_ns_{0};
  std::array<Kind, std::tuple_size_v<WaitsByKind>> kinds_;
};

}  // namespace sixfold::server
