#include "storage/lmdb/scan_ahead.h"

#include <lmdb.h>
#include <sys/mman.h>

#include <algorithm>

#include "storage/lmdb/lmdb_tree.h"
#include "storage/lmdb/lmdb_val.h"

namespace sixfold::storage {
namespace {

// The leaves prefetched at once. The next window is requested halfway through.
constexpr uint32_t kWindowLeaves = 1024;
// The most leaves between two checks while all pages are cached.
constexpr uint32_t kMaxCheckInterval = 4096;
constexpr size_t kSamples = 8;
constexpr size_t kValueSamples = 2;  // If the first values are cached, the others probably are too.
constexpr uint64_t kGapPages = 8;  // Reading a gap this small is cheaper than another system call.

constexpr size_t kMappedPageBytes = 4096;

}  // namespace

char* AddressOfPage(const LmdbEnv& env, uint64_t page) {
  return static_cast<char*>(const_cast<void*>(env.map())) + page * kMappedPageBytes;
}

bool IsPageCached(const LmdbEnv& env, uint64_t page) {
  unsigned char cached = 0;
  return ::mincore(AddressOfPage(env, page), kMappedPageBytes, &cached) != 0 || (cached & 1) != 0;
}

bool PrefetchPages(const LmdbEnv& env, std::vector<uint64_t> pages) {
  bool cached = true;
  for (size_t i = 0; cached && i < kSamples && !pages.empty(); ++i)
    cached = IsPageCached(env, pages[i * (pages.size() - 1) / (kSamples - 1)]);
  if (cached) return false;
  std::sort(pages.begin(), pages.end());
  for (auto from = pages.begin(); from != pages.end();) {
    auto to = std::next(from);
    while (to != pages.end() && *to - *std::prev(to) <= kGapPages) ++to;
    const uint64_t count = *std::prev(to) - *from + 1;
    (void)::madvise(AddressOfPage(env, *from), count * kMappedPageBytes, MADV_WILLNEED);
    from = to;
  }
  return true;
}

/// LMDB computes the address of a value without touching it.
void PrefetchValues(MDB_txn* txn, unsigned table, std::string_view key, size_t count) {
  const LmdbEnv& env = LmdbEnv::Of(txn);
  MDB_cursor* cursor = nullptr;
  if (GuardedCursorOpen(txn, table, &cursor) != MDB_SUCCESS) return;
  std::vector<uint64_t> pages;
  MDB_val name = ValOf(key), value;
  const auto move = [&](MDB_cursor_op operation) {
    return GuardedMapCall([&] { return mdb_cursor_get(cursor, &name, &value, operation); }) ==
           MDB_SUCCESS;
  };
  const bool found = move(MDB_SET_RANGE);
  bool cached = true;
  while (found && pages.size() < count && move(MDB_NEXT) && env.Maps(value.mv_data)) {
    pages.push_back(
        static_cast<uint64_t>(static_cast<char*>(value.mv_data) - AddressOfPage(env, 0)) /
        kMappedPageBytes);
    cached = cached && IsPageCached(env, pages.back());
    if (cached && pages.size() == kValueSamples) break;
  }
  mdb_cursor_close(cursor);
  if (!cached) PrefetchPages(env, std::move(pages));
}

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
  const bool cached = !PrefetchPages(env, *std::move(leaves));
  interval_ = cached ? std::min(2 * interval_, kMaxCheckInterval) : kWindowLeaves / 2;
  next_ = leaves_ + interval_;
}

}  // namespace sixfold::storage
