#include "core/base/memory_account.h"

#include <algorithm>
#include <cstdlib>
#include <exception>
#include <utility>

namespace sixfold {
namespace {

constexpr int64_t kAccountStepBytes = 64 << 10;
constexpr size_t kMinRefusableBytes = 1 << 20;
constexpr size_t kMaxAllocationBytes = size_t{1} << 56;

struct alignas(std::max_align_t) AllocationHeader {
  MemoryAccount* account;  // Null if no account was charged.
  int64_t bytes;           // The size including this header.
};

struct ThreadAccount {
  MemoryAccount* account = nullptr;
  int64_t batched_bytes = 0;  // The change not yet added to `account`.
  bool suspended = false;     // True inside a SharedWorkScope.
};
constinit thread_local ThreadAccount thread_account;

void FlushBatchedBytes() {
  if (thread_account.batched_bytes == 0) return;
  thread_account.account->Add(std::exchange(thread_account.batched_bytes, 0));
}

MemoryAccount* SwitchAccount(MemoryAccount* account) {
  FlushBatchedBytes();
  return std::exchange(thread_account.account, account);
}

int64_t ThreadAccountBytes() {
  return thread_account.account == nullptr ? 0 : thread_account.account->bytes();
}

bool IsAllocationRefused(size_t bytes) {
  if (bytes > kMaxAllocationBytes) return true;
  // A second exception during unwinding would terminate the process.
  return internal::work_monitor != nullptr && std::uncaught_exceptions() == 0 &&
         !internal::work_monitor->AllowsAllocation(bytes);
}

}  // namespace

MemoryAccount::Handle MemoryAccount::Open(std::shared_ptr<MemoryPool> pool) {
  return Handle(new MemoryAccount(std::move(pool)));
}

void MemoryAccount::Closer::operator()(MemoryAccount* account) const {
  if (account->balance_.fetch_sub(kOpenBias, std::memory_order_acq_rel) == kOpenBias)
    delete account;
}

int64_t MemoryAccount::bytes() const {
  const int64_t batched = thread_account.account == this ? thread_account.batched_bytes : 0;
  return balance_.load(std::memory_order_relaxed) - kOpenBias + batched;
}

void MemoryAccount::Add(int64_t bytes) {
  // Once the balance has changed, another thread may delete this account and release the pool.
  // The pool is therefore kept alive beforehand, in the rare case that it has to be updated.
  std::shared_ptr<MemoryPool> pool;
  int64_t before = balance_.load(std::memory_order_relaxed);
  int64_t steps = 0;
  do {
    steps = (before + bytes) / kAccountStepBytes - before / kAccountStepBytes;
    if (steps != 0 && pool == nullptr) pool = pool_;
  } while (!balance_.compare_exchange_weak(before, before + bytes, std::memory_order_acq_rel));
  if (steps != 0) pool->bytes_.fetch_add(steps * kAccountStepBytes, std::memory_order_relaxed);
  if (before + bytes == 0) delete this;
}

MemoryAccountScope::MemoryAccountScope(MemoryAccount& account)
    : outer_(SwitchAccount(&account)),
      outer_suspended_(std::exchange(thread_account.suspended, false)) {}

MemoryAccountScope::~MemoryAccountScope() {
  SwitchAccount(outer_);
  thread_account.suspended = outer_suspended_;
}

SharedWorkScope::SharedWorkScope()
    : outer_suspended_(std::exchange(thread_account.suspended, true)) {}

SharedWorkScope::~SharedWorkScope() { thread_account.suspended = outer_suspended_; }

MemoryGrowth::MemoryGrowth() : start_bytes_(ThreadAccountBytes()) {}

size_t MemoryGrowth::bytes() const {
  return static_cast<size_t>(std::max<int64_t>(ThreadAccountBytes() - start_bytes_, 0));
}

void* AllocateCounted(size_t bytes) noexcept {
  if (bytes >= kMinRefusableBytes && IsAllocationRefused(bytes)) [[unlikely]]
    return nullptr;
  bytes += sizeof(AllocationHeader);
  auto* const header = static_cast<AllocationHeader*>(std::malloc(bytes));
  if (header == nullptr) return nullptr;
  header->account = thread_account.suspended ? nullptr : thread_account.account;
  header->bytes = static_cast<int64_t>(bytes);
  if (header->account == nullptr) return header + 1;
  thread_account.batched_bytes += header->bytes;
  if (thread_account.batched_bytes > kAccountStepBytes) [[unlikely]] {
    FlushBatchedBytes();
    internal::work_until_check = 0;
  }
  return header + 1;
}

void FreeCounted(void* block) noexcept {
  if (block == nullptr) return;
  AllocationHeader* const start = static_cast<AllocationHeader*>(block) - 1;
  const AllocationHeader header = *start;
  std::free(start);
  if (header.account == nullptr) return;
  if (header.account != thread_account.account) return header.account->Add(-header.bytes);
  thread_account.batched_bytes -= header.bytes;
  if (thread_account.batched_bytes < -kAccountStepBytes) [[unlikely]]
    FlushBatchedBytes();
}

}  // namespace sixfold
