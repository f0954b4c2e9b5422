// BuildLog records the rows that other transactions change during an index build (see
// build_index.h). For each row, it holds the entries that the row's earlier versions have in the
// new indexes.
//
// A row version is recorded before it is replaced. Therefore, whichever version of a row the build
// has read, each entry that it wrote is either still correct or listed in the log.
//
// Threads: all members are thread-safe.
#pragma once

#include <atomic>
#include <map>
#include <set>
#include <span>

#include "core/base/mutex.h"
#include "core/engine/txn/table/change_log.h"
#include "core/engine/txn/table/index_entry_builder.h"

namespace sixfold::txn {

class BuildLog final : public ChangeLog {
 public:
  /// Maps the clustered key of each changed row to the index keys of its earlier versions.
  using Rows = std::map<std::string, std::set<std::string>, std::less<>>;

  BuildLog(IndexEntryBuilder entries, uint64_t bytes_max)
      : entries_(std::move(entries)), bytes_max_(bytes_max) {}

  const IndexEntryBuilder& entries() const { return entries_; }
  bool ShouldLogUpdate(const catalog::TableDef& earlier, std::span<const types::Value> old_row,
                       std::span<const types::Value> new_row) const override;
  void BeforeChange(const TransactionParts& changer, std::string_view clustered_key) override;
  /// Returns true if the row is in the log.
  bool Has(std::string_view clustered_key) const;
  /// Throws ER_INNODB_ONLINE_LOG_TOO_BIG (1799) if the log has exceeded its size limit.
  void RequireNoOverflow() const;
  /// Returns the logged rows and empties the log. Call this when other transactions can no longer
  /// change rows. Throws ER_INNODB_ONLINE_LOG_TOO_BIG (1799) if the log has overflowed.
  Rows Take();

 private:
  const IndexEntryBuilder entries_;
  const uint64_t bytes_max_;
  std::atomic<bool> overflowed_{false};

  mutable Mutex mutex_;
  Rows rows_ ABSL_GUARDED_BY(mutex_);
  uint64_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace sixfold::txn
