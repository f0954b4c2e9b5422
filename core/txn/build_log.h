// BuildLog: the rows of a table that others change while new indexes are filled from it
// (build_index.h), each with the entries that its earlier versions have in those indexes.
//
// Invariants:
//  1. A log is opened under the table's exclusive metadata lock: every transaction that
//     changes rows from then on finds it.
//  2. A version of a row is noted before it is replaced. So whichever version the build met, its
//     entries are either the row's current ones or in the log.
//  3. Changes that are rolled back stay in the log. They cost a look at the row, nothing else.
//
// The log is in memory only: a build does not outlive its writer. Thread-safe.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <span>

#include "core/txn/new_entries.h"

namespace sixfold::txn {

class BuildLog {
 public:
  /// By clustered key.
  using Rows = std::map<std::string, std::set<std::string>, std::less<>>;

  BuildLog(NewEntries entries, uint64_t bytes_max)
      : entries_(std::move(entries)), bytes_max_(bytes_max) {}

  const NewEntries& entries() const { return entries_; }
  /// Whether the rows, which are of the table's earlier definition, may have different entries.
  bool ChangesKeys(const catalog::TableDef& earlier, std::span<const types::Value> old_row,
                   std::span<const types::Value> new_row) const;
  /// The caller has the key locked; `view` and `changes` show its row, if there is one.
  void BeforeChange(storage::ReadView& view, const WriteSet& changes,
                    std::string_view clustered_key);
  bool Has(std::string_view clustered_key) const;
  /// Throws 1799 where more was changed than the log holds. Those who change rows never fail of it.
  void RequireWhole() const;
  /// When nobody changes rows any more.
  Rows Take();

 private:
  const NewEntries entries_;
  const uint64_t bytes_max_;
  std::atomic<bool> overflowed_{false};

  mutable std::mutex mutex_;
  Rows rows_;
  uint64_t bytes_ = 0;
};

/// The open logs of an instance, by the table (or partition) whose rows they are of.
class BuildLogs {
 public:
  void Open(TableId table, std::shared_ptr<BuildLog> log);
  void Close(TableId table);
  /// Null: none. One load where no build runs.
  std::shared_ptr<BuildLog> Find(TableId table) const;

 private:
  std::atomic<bool> any_{false};
  mutable std::mutex mutex_;
  std::map<TableId, std::shared_ptr<BuildLog>> logs_;
};

}  // namespace sixfold::txn
