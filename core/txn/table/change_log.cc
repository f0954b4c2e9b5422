#include "core/txn/table/change_log.h"

#include "core/base/check.h"

namespace sixfold::txn {

void ChangeLogs::Open(TableId table, std::shared_ptr<ChangeLog> log) {
  CHECK(log != nullptr);
  MutexLock lock(mutex_);
  logs_[table] = std::move(log);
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
  return found == logs_.end() ? nullptr : found->second;
}

}  // namespace sixfold::txn
