#include "core/base/arena.h"

#include <sys/mman.h>

#include <cstdint>

#include "core/base/work_monitor.h"

namespace sixfold {
namespace {

/// An arena of this size continues with large blocks.
constexpr size_t kLargeArenaBytes = size_t{32} << 20;
constexpr size_t kLargeArenaBlockBytes = size_t{16} << 20;
constexpr uintptr_t kHugePageBytes = uintptr_t{2} << 20;

/// Asks for huge pages, which make random accesses to a large arena miss the TLB far less often.
std::unique_ptr<char[]> NewLargeArenaBlock() {
  // Callers may be inside a change and rely on small allocations, which are never refused.
  const UninterruptibleScope never_refused;
  std::unique_ptr<char[]> block(new char[kLargeArenaBlockBytes]);
  const uintptr_t skipped = -reinterpret_cast<uintptr_t>(block.get()) % kHugePageBytes;
  const size_t bytes = (kLargeArenaBlockBytes - skipped) / kHugePageBytes * kHugePageBytes;
  (void)::madvise(block.get() + skipped, bytes, MADV_HUGEPAGE);
  return block;
}

}  // namespace

void* Arena::AllocateBlock(size_t size) {
  const bool shared = size <= kBlockBytes / 4;
  const bool large = shared && bytes_allocated_ >= kLargeArenaBytes;
  const size_t bytes = large ? kLargeArenaBlockBytes : shared ? kBlockBytes : size;
  // new[] of char is aligned for any fundamental type.
  blocks_.push_back(large ? NewLargeArenaBlock() : std::unique_ptr<char[]>(new char[bytes]));
  bytes_allocated_ += bytes;
  char* block = blocks_.back().get();
  if (shared) {
    block_ = block;
    block_size_ = bytes;
    used_ = size;
  }
  return block;
}

void Arena::RunDestructors() {
  for (auto it = destructors_.rbegin(); it != destructors_.rend(); ++it) it->run(it->object);
  destructors_.clear();
}

void Arena::Reset() {
  RunDestructors();
  if (block_size_ != kBlockBytes) {  // A large block is not kept.
    blocks_.clear();
    block_ = nullptr;
    block_size_ = used_ = bytes_allocated_ = 0;
    return;
  }
  std::unique_ptr<char[]> reused;
  for (auto& block : blocks_) {
    if (block.get() == block_) reused = std::move(block);
  }
  blocks_.clear();
  blocks_.push_back(std::move(reused));
  used_ = 0;
  bytes_allocated_ = kBlockBytes;
}

}  // namespace sixfold
