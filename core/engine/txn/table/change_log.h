// ChangeLog is the interface through which online DDL learns of the rows that other transactions
// change while it runs (see online_ddl/build_log.h and online_ddl/rebuild_log.h).
//
// Invariants:
// 1. A log is opened under the table's exclusive metadata lock, so every transaction that changes
//    rows afterwards finds it.
// 2. A row is logged before it is changed, while its lock is held. The rows that another writer
//    changes are logged just before their commit is submitted.
// 3. Changes that are rolled back stay in the log. They only cost an extra read of the row.
// 4. A full log never fails the transactions that change rows. It fails the DDL statement, with
//    ER_INNODB_ONLINE_LOG_TOO_BIG (1799).
//
// Logs exist only in memory, because DDL does not survive a change of writer.
//
// Threads: all members are thread-safe.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "core/base/mutex.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/types/value.h"

namespace sixfold::txn {

struct TransactionParts;

class ChangeLog {
 public:
  virtual ~ChangeLog() = default;
  /// Returns true if an update that keeps the clustered key must be logged. The rows have the
  /// table's old definition, `earlier`.
  virtual bool ShouldLogUpdate(const catalog::TableDef& earlier,
                               std::span<const types::Value> old_row,
                               std::span<const types::Value> new_row) const = 0;
  /// Records that `changer` is about to insert, update or delete the row.
  virtual void BeforeChange(const TransactionParts& changer, std::string_view clustered_key) = 0;
};

/// Holds the open change logs of an instance, by the id of their table or partition.
class ChangeLogs {
 public:
  void Open(const catalog::TableDef& table, std::shared_ptr<ChangeLog> log);
  void Close(TableId table);
  /// Returns the table's open log, or null. Costs one atomic load if no log is open.
  std::shared_ptr<ChangeLog> Find(TableId table) const;
  /// Returns the open log of the table that has a row with this clustered key, or null.
  std::shared_ptr<ChangeLog> FindForRow(std::string_view clustered_key) const;
  bool empty() const { return !any_.load(std::memory_order_acquire); }

 private:
  struct OpenLog {
    std::shared_ptr<ChangeLog> log;
    std::string clustered_prefix;
  };

  std::atomic<bool> any_{false};
  mutable Mutex mutex_;
  std::map<TableId, OpenLog> logs_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::txn
