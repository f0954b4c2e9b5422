#include "core/engine/txn/stats/table_uses.h"

#include <algorithm>

namespace sixfold::txn {
namespace {

// The limit per shard; dropped tables leave their entries behind.
constexpr size_t kMaxEntriesPerShard = 100'000;

}  // namespace

void TableUse::Add(const TableUse& other) {
  fetched += other.fetched;
  inserted += other.inserted;
  updated += other.updated;
  deleted += other.deleted;
}

TableUse& UseOf(std::vector<TableUse>* uses, TableId table, IndexId index) {
  // The list is ordered, because a statement can use thousands of partitions.
  const auto key_of = [](const TableUse& use) { return TableUses::Key(use.table, use.index); };
  const TableUses::Key key(table, index);
  const auto at = std::ranges::lower_bound(*uses, key, {}, key_of);
  return at != uses->end() && key_of(*at) == key ? *at : *uses->insert(at, TableUse{table, index});
}

void TableUses::Add(ConnectionId connection, std::span<const TableUse> uses) {
  if (uses.empty()) return;
  Shard& shard = shards_[connection.value() % shards_.size()];
  MutexLock lock(shard.mutex);
  if (shard.uses.size() > kMaxEntriesPerShard) shard.uses.clear();
  for (const TableUse& use : uses) {
    const Key key{use.table, use.index};
    shard.uses.try_emplace(key, TableUse{use.table, use.index}).first->second.Add(use);
  }
}

std::map<TableUses::Key, TableUse> TableUses::All() const {
  std::map<Key, TableUse> all;
  for (const Shard& shard : shards_) {
    MutexLock lock(shard.mutex);
    for (const auto& [key, use] : shard.uses)
      all.try_emplace(key, TableUse{use.table, use.index}).first->second.Add(use);
  }
  return all;
}

void TableUses::Forget() {
  for (Shard& shard : shards_) {
    MutexLock lock(shard.mutex);
    shard.uses.clear();
  }
}

}  // namespace sixfold::txn
