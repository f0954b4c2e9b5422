// Keeps a page fault from blocking the other sessions of a worker thread.
//
// A thread that touches an uncached page waits for the disk without the worker pool's knowledge.
// Testing a page first costs about as much as a lookup, so only a sample of the lookups is tested
// until one finds its leaf uncached. All are then tested for as long as that keeps happening.
#pragma once

#include <cstdint>
#include <string_view>

struct MDB_txn;

namespace sixfold::storage {

/// Follows the lookups of one reader. Not thread-safe.
class LeafLoader {
 public:
  static constexpr uint32_t kSampleInterval = 256;

  /// Call it before looking up `key`. If it finds the key's leaf uncached, it reads that page
  /// within a BlockingScope. Errors are left for the lookup to report.
  void Prepare(MDB_txn* txn, std::string_view table, std::string_view key) {
    if (++lookups_since_miss_ <= kTestedAfterMiss || lookups_since_miss_ % kSampleInterval == 0)
        [[unlikely]]
      Load(txn, table, key);
  }

 private:
  static constexpr uint32_t kTestedAfterMiss = 64;

  void Load(MDB_txn* txn, std::string_view table, std::string_view key);

  uint64_t lookups_since_miss_ = kTestedAfterMiss;
};

}  // namespace sixfold::storage
