// StatementCounters adds the work of the running statement to the counters that the session passed
// in TransactionOptions. It does nothing for counters that the session did not provide.
//
// Threads: one thread at a time.
#pragma once

#include <cstdint>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/stats/table_uses.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::txn {

class StatementCounters {
 public:
  explicit StatementCounters(const TransactionOptions& options)
      : work_(options.work), uses_(options.uses) {}

  /// Adds `amount` to one counter.
  void Add(uint64_t StatementWork::*counter, uint64_t amount = 1) const {
    if (work_ != nullptr) work_->*counter += amount;
  }
  /// Counts `rows` rows read through `index`. Index id 0 stands for a full table scan.
  void RecordRowsExamined(const catalog::TableDef& table, IndexId index, uint64_t rows) const {
    if (work_ != nullptr) work_->rows_examined += rows;
    if (uses_ != nullptr && !table.temporary) UseOf(uses_, table.id, index).fetched += rows;
  }
  /// Counts one written row in the statement's counter `rows` and the table's counter `use`.
  void RecordRowWritten(const catalog::TableDef& table, uint64_t StatementWork::*rows,
                        uint64_t TableUse::*use) const {
    if (work_ != nullptr) ++(work_->*rows);
    if (uses_ != nullptr && !table.temporary) ++(UseOf(uses_, table.id, IndexId(0)).*use);
  }
  /// Records that the statement scans an index from end to end.
  void RecordFullScan() const {
    if (work_ != nullptr) work_->scanned_whole_index = true;
  }
  /// Returns the counter of microseconds spent waiting for locks, or null if there is none.
  uint64_t* lock_wait_us() const { return work_ == nullptr ? nullptr : &work_->lock_wait_us; }

 private:
  StatementWork* const work_;
  std::vector<TableUse>* const uses_;
};

}  // namespace sixfold::txn
