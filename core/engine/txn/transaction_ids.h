// TransactionIds generates the ids of transactions and of out-of-row values (large values stored
// apart from their rows). An id has the writer's epoch in its upper 24 bits and a counter in its
// lower 40 bits. Each new writer instance has a higher epoch, so ids are unique on the volume
// without being logged.
//
// The counter lasts for a year at 30,000 transactions per second. A writer that exhausts it crashes
// on purpose, with a margin left for concurrent calls, and the next writer starts a new epoch. The
// epochs last for 30 years at one new epoch per minute.
//
// Threads: all members are thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>

#include "core/base/check.h"
#include "core/base/ids.h"

namespace sixfold::txn {

class TransactionIds {
 public:
  static constexpr unsigned kCounterBits = 40;
  static constexpr uint64_t kCounterMax = (uint64_t{1} << kCounterBits) - (1 << 20);

  /// Restarts the counter for a new epoch.
  void Begin(Epoch epoch, uint64_t counter = 1) {
    CHECK_LT(epoch.value(), uint64_t{1} << (64 - kCounterBits));
    next_.store(epoch.value() << kCounterBits | counter, std::memory_order_relaxed);
  }
  TxnId Next() {
    const uint64_t id = next_.fetch_add(1, std::memory_order_relaxed);
    CHECK((id & ((uint64_t{1} << kCounterBits) - 1)) < kCounterMax,
          "the transaction ids of this epoch are used up");
    return TxnId(id);
  }
  /// Takes `count` consecutive ids and returns the first. Returns nullopt if that would leave less
  /// than a quarter of the epoch's ids.
  std::optional<TxnId> Reserve(uint64_t count) {
    const uint64_t used = next_.load(std::memory_order_relaxed) % (uint64_t{1} << kCounterBits);
    if (used + count > kCounterMax / 4 * 3) return std::nullopt;
    return TxnId(next_.fetch_add(count, std::memory_order_relaxed));
  }
  /// Returns false for an id that was issued before the instance had an epoch.
  static bool IsUniqueOnVolume(TxnId id) { return id.value() >> kCounterBits != 0; }

 private:
  std::atomic<uint64_t> next_{1};
};

}  // namespace sixfold::txn
