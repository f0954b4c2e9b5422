#include "core/txn/stats/table_uses.h"

namespace sixfold::txn {
namespace {

// The limit per shard; dropped tables leave their entries behind.
constexpr size_t kMaxKept = 100'000;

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
  Part& part = parts_[connection.value() % parts_.size()];
  MutexLock lock(part.mutex);
  if (part.uses.size() > kMaxKept) part.uses.clear();
  for (const TableUse& use : uses) {
    const Key key{use.table, use.index};
    part.uses.try_emplace(key, TableUse{use.table, use.index}).first->second.Add(use);
  }
}

std::map<TableUses::Key, TableUse> TableUses::All() const {
  std::map<Key, TableUse> all;
  for (const Part& part : parts_) {
    MutexLock lock(part.mutex);
    for (const auto& [key, use] : part.uses)
      all.try_emplace(key, TableUse{use.table, use.index}).first->second.Add(use);
  }
  return all;
}

void TableUses::Forget() {
  for (Part& part : parts_) {
    MutexLock lock(part.mutex);
    part.uses.clear();
  }
}

}  // namespace sixfold::txn
