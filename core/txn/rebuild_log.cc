#include "core/txn/rebuild_log.h"

#include "core/txn/volume_transaction.h"

namespace sixfold::txn {

void RebuildLog::BeforeChange(VolumeTransaction& changer, std::string_view clustered_key) {
  if (overflowed()) return;
  std::lock_guard<std::mutex> lock(mutex_);
  // Whoever changed the row before has ended: it had the row's lock.
  if (changers_.insert_or_assign(std::string(clustered_key), changer.core()).second)
    bytes_ += clustered_key.size();
  if (bytes_ > bytes_max_) overflowed_.store(true, std::memory_order_relaxed);
}

RebuildLog::Keys RebuildLog::TakeSettled() {
  Keys settled;
  std::lock_guard<std::mutex> lock(mutex_);
  for (auto next = changers_.begin(); next != changers_.end();) {
    const auto row = next++;
    if (!row->second.expired()) continue;
    bytes_ -= row->first.size();
    settled.insert(settled.end(), std::move(changers_.extract(row).key()));
  }
  return settled;
}

void RebuildLog::AddOpen(Keys* keys) const {
  std::lock_guard<std::mutex> lock(mutex_);
  for (const auto& [key, changer] : changers_) keys->insert(key);
}

}  // namespace sixfold::txn
