#include "storage/lmdb/scan_ahead.h"

#include <sys/mman.h>

#include <algorithm>

#include "storage/lmdb/lmdb_tree.h"

namespace sixfold::storage {
namespace {

// The leaves prefetched at once. The next window is requested halfway through.
constexpr uint32_t kWindowLeaves = 1024;
// The most leaves between two checks while all pages are cached.
constexpr uint32_t kMaxCheckInterval = 4096;
constexpr size_t kSamples = 4;
constexpr uint64_t kGapPages = 8;  // Reading a gap this small is cheaper than another system call.

bool IsInMemory(char* page, size_t bytes) {
  unsigned char there = 0;
  return ::mincore(page, bytes, &there) != 0 || (there & 1) != 0;
}

}  // namespace

void ScanAhead::Prefetch(MDB_txn* txn, std::string_view table, std::string_view key) {
  next_ = leaves_ + interval_;
  const LmdbEnv& env = LmdbEnv::Of(txn);
  auto leaves = FindLeafPages(env, txn, table, key, kWindowLeaves);
  if (!leaves.ok() || leaves->empty()) return;  // The scan itself will report any error.
  const uint64_t last = leaves->back();
  if (const auto prefetched = std::find(leaves->begin(), leaves->end(), last_prefetched_);
      prefetched != leaves->end())
    leaves->erase(leaves->begin(), prefetched + 1);
  last_prefetched_ = last;
  char* const map = static_cast<char*>(const_cast<void*>(env.map()));
  bool all_resident = true;
  for (size_t i = 0; i < kSamples && !leaves->empty(); ++i)
    all_resident &= IsInMemory(
        map + (*leaves)[i * (leaves->size() - 1) / (kSamples - 1)] * kPageBytes, kPageBytes);
  interval_ = all_resident ? std::min(2 * interval_, kMaxCheckInterval) : kWindowLeaves / 2;
  next_ = leaves_ + interval_;
  if (all_resident) return;
  std::sort(leaves->begin(), leaves->end());
  for (auto from = leaves->begin(); from != leaves->end();) {
    auto to = std::next(from);
    while (to != leaves->end() && *to - *std::prev(to) <= kGapPages) ++to;
    const uint64_t pages = *std::prev(to) - *from + 1;
    (void)::madvise(map + *from * kPageBytes, pages * kPageBytes, MADV_WILLNEED);
    from = to;
  }
}

}  // namespace sixfold::storage
