// WaitMeter: what a session waits for, and what its waits have taken.
//
// Who is about to wait notes for what; the bracket around the wait (BlockingScope), or the commit
// that parks the session, then begins and ends it here. So a wait costs two looks at the clock and
// a statement that waits for nothing costs none. Stretches for which nothing is noted, like those
// of writing to a slow client, are no waits. The session's thread writes, anybody reads.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <string_view>

#include "core/base/blocking.h"
#include "core/txn/transaction.h"

namespace sixfold {
class Clock;
}

namespace sixfold::server {

/// As performance_schema calls what is waited for; Performance Insights leaves out the "wait/".
std::string_view WaitEvent(txn::WaitFor what);

struct WaitSums {
  uint64_t count = 0, total_ns = 0, min_ns = UINT64_MAX, max_ns = 0;

  void Add(const WaitSums& other);
};

/// By txn::WaitFor.
using WaitsByKind = std::array<WaitSums, static_cast<size_t>(txn::WaitFor::kCommit) + 1>;

void AddWaits(WaitsByKind* all, const WaitsByKind& more);

class WaitMeter final : public BlockingHook {
 public:
  struct Wait {
    txn::WaitFor what = txn::WaitFor::kNothing;  // nothing: it has not waited yet
    uint64_t began_ns = 0, took_ns = 0;          // monotonic; so far, where it goes on
    bool goes_on = false;
  };

  explicit WaitMeter(const Clock& clock) : clock_(clock) {}

  /// To note there what is waited for, from before the wait until it is over.
  std::atomic<txn::WaitFor>* note() { return &waits_for_; }
  txn::WaitFor waits_for() const { return waits_for_.load(std::memory_order_relaxed); }
  void BeginBlocking() override;
  /// Nothing unless a wait has begun.
  void EndBlocking() override;

  void BeginStatement() { statement_lock_ns_.store(0, std::memory_order_relaxed); }
  /// What the statement has waited for locks of rows and definitions, where that is over.
  uint64_t statement_lock_ns() const { return statement_lock_ns_.load(std::memory_order_relaxed); }
  /// The wait that goes on, else the last one.
  Wait last() const;
  WaitsByKind sums() const;
  void Forget();

 private:
  struct Kind {
    std::atomic<uint64_t> count{0}, total_ns{0}, min_ns{UINT64_MAX}, max_ns{0};
  };

  const Clock& clock_;
  std::atomic<txn::WaitFor> waits_for_{txn::WaitFor::kNothing};
  std::atomic<txn::WaitFor> last_{txn::WaitFor::kNothing};
  std::atomic<uint64_t> began_ns_{0}, took_ns_{0};
  std::atomic<bool> goes_on_{false};
  std::atomic<uint64_t> statement_lock_ns_{0};
  std::array<Kind, std::tuple_size_v<WaitsByKind>> kinds_;
};

}  // namespace sixfold::server
