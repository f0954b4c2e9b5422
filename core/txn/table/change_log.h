// ChangeLog: what a change of a table's definition wants to know of the rows that others change
// while it runs (build_log.h, rebuild_log.h).
//
// Invariants:
//  1. A log is opened under the table's exclusive metadata lock: every transaction that
//     changes rows from then on finds it.
//  2. A row is noted before it is changed, under its lock.
//  3. Changes that are rolled back stay in the log. They cost a look at the row, nothing else.
//  4. Those who change rows never fail of a log. One that is full fails its owner: 1799.
//
// Logs are in memory only: no such change outlives its writer. Thread-safe.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <span>
#include <string_view>

#include "core/base/mutex.h"
#include "core/catalog/definitions.h"
#include "core/types/value.h"

namespace sixfold::txn {

struct TransactionParts;

class ChangeLog {
 public:
  virtual ~ChangeLog() = default;
  /// Whether it wants to hear of an update that keeps the clustered key. The rows are of the
  /// table's earlier definition.
  virtual bool MindsUpdate(const catalog::TableDef& earlier, std::span<const types::Value> old_row,
                           std::span<const types::Value> new_row) const = 0;
  /// The row is about to change, come or go.
  virtual void BeforeChange(const TransactionParts& changer, std::string_view clustered_key) = 0;
};

/// The open logs of an instance, by the table (or partition) whose rows they are of.
class ChangeLogs {
 public:
  void Open(TableId table, std::shared_ptr<ChangeLog> log);
  void Close(TableId table);
  /// Null: none. One load where no log is open.
  std::shared_ptr<ChangeLog> Find(TableId table) const;

 private:
  std::atomic<bool> any_{false};
  mutable Mutex mutex_;
  std::map<TableId, std::shared_ptr<ChangeLog>> logs_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::txn
