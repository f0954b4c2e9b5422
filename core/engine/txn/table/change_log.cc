#include "core/engine/txn/table/change_log.h"

#include "core/base/check.h"
#include "core/engine/txn/encoding/keyspace.h"

namespace sixfold::txn {

void ChangeLogs::Open(const catalog::TableDef& table, std::shared_ptr<ChangeLog> log) {
  CHECK(log != nullptr);
  MutexLock lock(mutex_);
  logs_[table.id] = {std::move(log), IndexPrefix(table.id, table.indexes[0].id)};
  any_.store(true, std::memory_order_release);
}

void ChangeLogs::Close(TableId table) {
  MutexLock lock(mutex_);
  logs_.erase(table);
  any_.store(!logs_.empty(), std::memory_order_release);
}

std::shared_ptr<ChangeLog> ChangeLogs::Find(TableId table) const {
  if (!any_.load(std::memory_order_acquire)) return nullptr;
  MutexLock lock(mutex_);
  const auto found = logs_.find(table);
  return found == logs_.end() ? nullptr : found->second.log;
}

std::shared_ptr<ChangeLog> ChangeLogs::FindForRow(std::string_view clustered_key) const {
  MutexLock lock(mutex_);
  std::string_view rest = clustered_key;
  uint64_t table = 0;
  const auto found = TakeOrderedVarint(&rest, &table) ? logs_.find(TableId(table)) : logs_.end();
  if (found == logs_.end() || !clustered_key.starts_with(found->second.clustered_prefix))
    return nullptr;
  return found->second.log;
}

}  // namespace sixfold::txn
