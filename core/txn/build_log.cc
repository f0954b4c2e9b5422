#include "core/txn/build_log.h"

#include <utility>
#include <vector>

#include "core/txn/merged_cursor.h"
#include "core/txn/row_values.h"
#include "core/types/error_codes.h"
#include "core/types/sql_error.h"

namespace sixfold::txn {

bool BuildLog::ChangesKeys(const catalog::TableDef& earlier, std::span<const types::Value> old_row,
                           std::span<const types::Value> new_row) const {
  for (size_t c = 0; c < old_row.size(); ++c) {
    if (entries_.Reads(earlier.columns[c].storage_id) && !IdenticalValues(old_row[c], new_row[c]))
      return true;
  }
  return false;
}

void BuildLog::BeforeChange(storage::ReadView& view, const WriteSet& changes,
                            std::string_view clustered_key) {
  if (overflowed_.load(std::memory_order_relaxed)) return;
  std::vector<std::string> entries;
  if (std::string_view stored; MergedGet(view, &changes, kSeeAllStatements, clustered_key, &stored))
    entries = entries_.KeysOf(view, changes, clustered_key, stored);
  std::lock_guard<std::mutex> lock(mutex_);
  const auto [row, is_new] = rows_.try_emplace(std::string(clustered_key));
  if (is_new) bytes_ += clustered_key.size();
  for (std::string& entry : entries) {
    const size_t bytes = entry.size();
    if (row->second.insert(std::move(entry)).second) bytes_ += bytes;
  }
  if (bytes_ > bytes_max_) overflowed_.store(true, std::memory_order_relaxed);
}

bool BuildLog::Has(std::string_view clustered_key) const {
  std::lock_guard<std::mutex> lock(mutex_);
  return rows_.contains(clustered_key);
}

void BuildLog::RequireWhole() const {
  if (!overflowed_.load(std::memory_order_relaxed)) return;
  throw MakeError(ErrorCode::kInnodbOnlineLogTooBig,
                  entries_.table().indexes[entries_.indexes().front()].name);
}

BuildLog::Rows BuildLog::Take() {
  RequireWhole();
  std::lock_guard<std::mutex> lock(mutex_);
  return std::exchange(rows_, {});
}

void BuildLogs::Open(TableId table, std::shared_ptr<BuildLog> log) {
  std::lock_guard<std::mutex> lock(mutex_);
  logs_[table] = std::move(log);
  any_.store(true, std::memory_order_release);
}

void BuildLogs::Close(TableId table) {
  std::lock_guard<std::mutex> lock(mutex_);
  logs_.erase(table);
  any_.store(!logs_.empty(), std::memory_order_release);
}

std::shared_ptr<BuildLog> BuildLogs::Find(TableId table) const {
  if (!any_.load(std::memory_order_acquire)) return nullptr;
  std::lock_guard<std::mutex> lock(mutex_);
  const auto found = logs_.find(table);
  return found == logs_.end() ? nullptr : found->second;
}

}  // namespace sixfold::txn
