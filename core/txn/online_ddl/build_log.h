// BuildLog: the rows of a table that others change while new indexes are filled from it
// (build_index.h), each with the entries that its earlier versions have in those indexes.
//
// A version of a row is noted before it is replaced. So whichever version the build met, its
// entries are either the row's current ones or in the log.
#pragma once

#include <atomic>
#include <map>
#include <set>
#include <span>

#include "core/base/mutex.h"
#include "core/txn/table/change_log.h"
#include "core/txn/table/new_entries.h"

namespace sixfold::txn {

class BuildLog final : public ChangeLog {
 public:
  /// By clustered key.
  using Rows = std::map<std::string, std::set<std::string>, std::less<>>;

  BuildLog(NewEntries entries, uint64_t bytes_max)
      : entries_(std::move(entries)), bytes_max_(bytes_max) {}

  const NewEntries& entries() const { return entries_; }
  bool MindsUpdate(const catalog::TableDef& earlier, std::span<const types::Value> old_row,
                   std::span<const types::Value> new_row) const override;
  void BeforeChange(const TransactionParts& changer, std::string_view clustered_key) override;
  bool Has(std::string_view clustered_key) const;
  /// Throws 1799 where more was changed than the log holds.
  void RequireWhole() const;
  /// When nobody changes rows any more.
  Rows Take();

 private:
  const NewEntries entries_;
  const uint64_t bytes_max_;
  std::atomic<bool> overflowed_{false};

  mutable Mutex mutex_;
  Rows rows_ ABSL_GUARDED_BY(mutex_);
  uint64_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace sixfold::txn
