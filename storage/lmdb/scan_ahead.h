// Asks the kernel to prefetch the leaf pages that a scan will reach next.
//
// Base stores are mapped with MDB_NORDAHEAD, which suits point reads. Without prefetching, a scan
// of uncached data would wait for one 4 KiB page at a time. If the pages are cached, the only cost
// is an occasional check of a few of them.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

struct MDB_txn;

namespace sixfold::storage {

class LmdbEnv;

/// Returns the address at which a page of the environment is mapped.
char* AddressOfPage(const LmdbEnv& env, uint64_t page);
/// Returns true if a page of the environment is in the page cache.
bool IsPageCached(const LmdbEnv& env, uint64_t page);
/// Starts to read `pages` in the background. Does nothing, and returns false, if a sample of them
/// is cached.
bool PrefetchPages(const LmdbEnv& env, std::vector<uint64_t> pages);
/// Prefetches the overflow pages of the `count` entries of `table` that follow `key`. `txn` must be
/// a read transaction.
void PrefetchValues(MDB_txn* txn, unsigned table, std::string_view key, size_t count);

/// The read-ahead state of one forward scan.
class ScanAhead {
 public:
  /// Reports the scan's position, and prefetches if necessary. `key` must point into the map, and
  /// the table must use KeyOrder::kBytes.
  void At(MDB_txn* txn, std::string_view table, std::string_view key) {
    const uintptr_t page = reinterpret_cast<uintptr_t>(key.data()) / kPageBytes;
    if (page == page_) [[likely]]
      return;
    page_ = page;
    Advance(txn, table, key);
  }
  /// Counts one step, even within a leaf. A scan that deletes must call this instead for each
  /// entry, because LMDB copies the next leaf out of the map when it rebalances. In a table with
  /// another key order, the prefetched leaves are only a guess.
  void Advance(MDB_txn* txn, std::string_view table, std::string_view key) {
    if (++leaves_ == next_) [[unlikely]]
      Prefetch(txn, table, key);
  }
  /// Resets the state for a scan that starts at another position.
  void Reset() { *this = ScanAhead(); }

 private:
  static constexpr uintptr_t kPageBytes = 4096;
  static constexpr uint32_t kFirstLeaves = 16;  // Shorter scans are not prefetched.

  void Prefetch(MDB_txn* txn, std::string_view table, std::string_view key);

  uintptr_t page_ = 0;
  uint32_t leaves_ = 0;  // The number of leaves seen so far.
  /// The value of leaves_ at which Prefetch() runs next.
  uint32_t next_ = kFirstLeaves;
  /// The number of leaves between two calls of Prefetch().
  uint32_t interval_ = 512;
  uint64_t last_prefetched_ = 0;  // The last page of the previous prefetch window.
};

}  // namespace sixfold::storage
