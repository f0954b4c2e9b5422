// Counts the heap memory of each session, whatever data structure holds it.
//
// sixfold-compute routes operator new and operator delete to AllocateCounted() and FreeCounted().
// Each block starts with a header that names the account of the thread that allocated it:
//
//   | account (8 bytes) | size (8 bytes) | the caller's bytes ... |
//
// Invariants:
//  1. A block is credited to the account that was charged for it, whichever thread frees it.
//  2. An account exists until it is closed and its last block is freed. Until then its blocks count
//     in the pool.
//  3. A thread batches its changes to its current account. Other threads see them at most 64 KiB
//     late, and exactly once the MemoryAccountScope has ended.
//  4. Only allocations of 1 MiB or more can be refused (std::bad_alloc), and only by the thread's
//     WorkMonitor. Smaller ones always succeed and make the monitor run at the next CountWork(),
//     where it is safe to throw.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "core/base/work_monitor.h"

namespace sixfold {

/// Holds the sum of several accounts, each rounded down to 64 KiB. Thread-safe.
class MemoryPool {
 public:
  int64_t bytes() const { return bytes_.load(std::memory_order_relaxed); }

 private:
  friend class MemoryAccount;
  std::atomic<int64_t> bytes_{0};
};

/// Holds the number of bytes allocated for one session. Thread-safe.
class MemoryAccount {
 public:
  struct Closer {
    void operator()(MemoryAccount* account) const;
  };
  /// Closes the account when it is destroyed. No MemoryAccountScope may use the account then.
  using Handle = std::unique_ptr<MemoryAccount, Closer>;

  /// Creates an empty account whose balance counts in `pool`.
  static Handle Open(std::shared_ptr<MemoryPool> pool);

  /// Returns the bytes in use, including block headers and the calling thread's batched changes.
  int64_t bytes() const;
  /// Adds to the balance; `bytes` may be negative. Deletes a closed account that reaches zero.
  void Add(int64_t bytes);

 private:
  /// The amount added to the balance while the account is open, so that it cannot reach zero.
  static constexpr int64_t kOpenBias = int64_t{1} << 62;

  explicit MemoryAccount(std::shared_ptr<MemoryPool> pool) : pool_(std::move(pool)) {}

  const std::shared_ptr<MemoryPool> pool_;
  std::atomic<int64_t> balance_{kOpenBias};
};

/// Charges the calling thread's allocations to an account until the end of the scope.
class MemoryAccountScope {
 public:
  explicit MemoryAccountScope(MemoryAccount& account);
  ~MemoryAccountScope();
  MemoryAccountScope(const MemoryAccountScope&) = delete;
  MemoryAccountScope& operator=(const MemoryAccountScope&) = delete;

 private:
  MemoryAccount* const outer_;
  const bool outer_suspended_;
};

/// Marks work for the whole instance or for another session. It is uninterruptible, and no account
/// is charged for its memory. A structure that grows in such a scope needs a bound of its own.
class SharedWorkScope {
 public:
  SharedWorkScope();
  ~SharedWorkScope();

 private:
  const UninterruptibleScope uninterruptible_;
  const bool outer_suspended_;
};

/// Measures how much the calling thread's account has grown since construction.
class MemoryGrowth {
 public:
  MemoryGrowth();
  /// Returns 0 if the account has shrunk, or if the thread has none.
  size_t bytes() const;

 private:
  const int64_t start_bytes_;
};

/// Allocates a block aligned as malloc() does. Returns null if the system has no memory left or
/// the allocation is refused (invariant 4).
void* AllocateCounted(size_t bytes) noexcept;
/// Frees a block returned by AllocateCounted(). Accepts null.
void FreeCounted(void* block) noexcept;

}  // namespace sixfold
