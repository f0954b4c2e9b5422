#include "core/txn/stats/table_uses.h"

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
  for (TableUse& use : *uses)
    if (use.table == table && use.index == index) return use;
  return uses->emplace_back(TableUse{table, index});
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
