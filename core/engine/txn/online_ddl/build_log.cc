#include "core/engine/txn/online_ddl/build_log.h"

#include <utility>
#include <vector>

#include "core/engine/txn/encoding/row_values.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {

bool BuildLog::ShouldLogUpdate(const catalog::TableDef& earlier,
                               std::span<const types::Value> old_row,
                               std::span<const types::Value> new_row) const {
  for (size_t c = 0; c < old_row.size(); ++c) {
    if (entries_.Reads(earlier.columns[c].storage_id) && !IdenticalValues(old_row[c], new_row[c]))
      return true;
  }
  return false;
}

void BuildLog::BeforeChange(const TransactionParts& changer, std::string_view clustered_key) {
  if (overflowed_.load(std::memory_order_relaxed)) return;
  storage::ReadView& view = changer.views.LatestView();
  const WriteSet& changes = changer.changes.permanent();
  std::vector<std::string> entries;
  if (std::string_view stored; MergedGet(view, &changes, kSeeAllStatements, clustered_key, &stored))
    entries = entries_.KeysOf(view, changes, clustered_key, stored);
  MutexLock lock(mutex_);
  const auto [row, is_new] = rows_.try_emplace(std::string(clustered_key));
  if (is_new) bytes_ += clustered_key.size();
  for (std::string& entry : entries) {
    const size_t bytes = entry.size();
    if (row->second.insert(std::move(entry)).second) bytes_ += bytes;
  }
  if (bytes_ > bytes_max_) overflowed_.store(true, std::memory_order_relaxed);
}

bool BuildLog::Has(std::string_view clustered_key) const {
  MutexLock lock(mutex_);
  return rows_.contains(clustered_key);
}

void BuildLog::RequireNoOverflow() const {
  if (!overflowed_.load(std::memory_order_relaxed)) return;
  throw MakeError(ErrorCode::kInnodbOnlineLogTooBig,
                  entries_.table().indexes[entries_.indexes().front()].name);
}

BuildLog::Rows BuildLog::Take() {
  RequireNoOverflow();
  MutexLock lock(mutex_);
  return std::exchange(rows_, {});
}

}  // namespace sixfold::txn
