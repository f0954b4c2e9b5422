#include "core/engine/txn/online_ddl/rebuild_log.h"

#include "core/engine/txn/state/transaction_parts.h"

namespace sixfold::txn {
namespace {

/// The memory of an entry in addition to its key: a map node, and the TransactionCore that the weak
/// pointer keeps allocated.
constexpr uint64_t kEntryBytes = 256;

}  // namespace

void RebuildLog::BeforeChange(const TransactionParts& changer, std::string_view clustered_key) {
  if (overflowed()) return;
  // An entry names one transaction, so the commit of the row's previous changer must be decided.
  changer.views.AwaitDependencies();
  MutexLock lock(mutex_);
  if (changers_.insert_or_assign(std::string(clustered_key), changer.context.core()).second)
    bytes_ += clustered_key.size() + kEntryBytes;
  if (bytes_ > bytes_max_) overflowed_.store(true, std::memory_order_relaxed);
}

/// The log may be large, so it is filtered outside the mutex in order not to block writers.
RebuildLog::Keys RebuildLog::TakeFinishedKeys() {
  Changers taken;
  {
    MutexLock lock(mutex_);
    taken.swap(changers_);
    bytes_ = 0;
  }
  Keys settled;
  for (auto next = taken.begin(); next != taken.end();) {
    const auto row = next++;
    if (row->second.expired()) settled.insert(settled.end(), std::move(taken.extract(row).key()));
  }
  MutexLock lock(mutex_);
  for (auto& [key, changer] : taken) {
    // If another transaction has changed the row in the meantime, keep its newer entry.
    if (changers_.try_emplace(key, std::move(changer)).second) bytes_ += key.size() + kEntryBytes;
  }
  return settled;
}

void RebuildLog::AddPendingKeys(Keys* keys) const {
  MutexLock lock(mutex_);
  for (const auto& [key, changer] : changers_) keys->insert(key);
}

}  // namespace sixfold::txn
