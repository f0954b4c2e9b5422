// TableUses counts the rows read through each index and the rows changed in each table since this
// instance started. A statement counts in its own list (TransactionOptions::uses), which is added
// here when the statement ends.
//
// Threads: all members are thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/base/mutex.h"

namespace sixfold::txn {

/// Holds the row counters of one table and index.
struct TableUse {
  TableId table;  // For a partitioned table, the id of the partition.
  IndexId index;  // Zero for full table scans and for changes.
  uint64_t fetched = 0, inserted = 0, updated = 0, deleted = 0;

  void Add(const TableUse& other);
  uint64_t all() const { return fetched + inserted + updated + deleted; }
};

/// Returns the entry for the table and index in a statement's list, adding one if necessary.
TableUse& UseOf(std::vector<TableUse>* uses, TableId table, IndexId index);

class TableUses {
 public:
  using Key = std::pair<TableId, IndexId>;

  /// Adds the counters of a finished statement. `connection` selects the shard.
  void Add(ConnectionId connection, std::span<const TableUse> uses);
  /// Returns the totals by table and index.
  std::map<Key, TableUse> All() const;
  /// Discards all counters.
  void Forget();

 private:
  /// The counters are sharded by connection to reduce contention on the mutex.
  struct alignas(64) Shard {
    mutable Mutex mutex;
    std::map<Key, TableUse> uses ABSL_GUARDED_BY(mutex);
  };
  std::array<Shard, 16> shards_;
};

}  // namespace sixfold::txn
