// TableUses: how many rows were read through each index, and changed in each table, since this
// instance started. A statement counts for itself (TransactionOptions::uses); what it counted is
// added here when it is over. Thread-safe.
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

struct TableUse {
  TableId table;  // of a partition: its own
  IndexId index;  // 0: read from end to end, or changed
  uint64_t fetched = 0, inserted = 0, updated = 0, deleted = 0;

  void Add(const TableUse& other);
  uint64_t all() const { return fetched + inserted + updated + deleted; }
};

/// The entry for the index in a statement's short list, which gets one where there is none.
TableUse& UseOf(std::vector<TableUse>* uses, TableId table, IndexId index);

class TableUses {
 public:
  using Key = std::pair<TableId, IndexId>;

  void Add(ConnectionId connection, std::span<const TableUse> uses);
  std::map<Key, TableUse> All() const;
  void Forget();

 private:
  /// Statements of different connections seldom meet.
  struct alignas(64) Part {
    mutable Mutex mutex;
    std::map<Key, TableUse> uses ABSL_GUARDED_BY(mutex);
  };
  std::array<Part, 16> parts_;
};

}  // namespace sixfold::txn
