// TableWriter: changes one table's rows together with all its index entries. Rows are full rows in
// definition order, values already converted to the columns' types and NOT NULL-checked. Rows to
// update or delete were read with LockMode::kExclusive in this statement.
// Foreign keys are checked (and cascaded) here unless foreign_key_checks is off: 1451, 1452.
#pragma once

#include <cstdint>
#include <span>

#include "core/txn/transaction.h"
#include "core/types/value.h"

namespace sixfold::txn {

struct WriteResult {
  bool ok = true;
  /// Duplicate key: ordinal of the unique index; `existing` holds the row that is there, locked (in
  /// the arena given).
  int duplicate_index = -1;
  std::span<const types::Value> existing;
  types::Value existing_row_id;  // of tables with an implicit row id; NULL otherwise
};

class TableWriter {
 public:
  virtual ~TableWriter() = default;
  /// A duplicate is a return value, not an exception: INSERT IGNORE, REPLACE and ON DUPLICATE KEY
  /// UPDATE are normal flow. Implicit row ids are assigned here.
  virtual WriteResult Insert(std::span<const types::Value> row, Arena* arena) = 0;
  /// `row_id` matters for tables with an implicit row id only (the value of the extra column).
  virtual WriteResult Update(std::span<const types::Value> old_row,
                             std::span<const types::Value> new_row, types::Value row_id,
                             Arena* arena) = 0;
  virtual void Delete(std::span<const types::Value> row, types::Value row_id, Arena* arena) = 0;
  /// Actions of foreign keys, set off by the statement's earlier rows, may have changed a row since
  /// it was read. Makes `row` what it is now; false: it is gone. Update() refuses a row that is out
  /// of date (1020).
  virtual bool Reread(std::span<types::Value> row, types::Value row_id, Arena* arena) {
    return true;
  }
  /// Rows outside of these stores of a partitioned table are refused: 1748.
  virtual void SelectStores(std::span<const uint32_t> stores) {}
  virtual void set_foreign_key_checks(bool on) = 0;
  /// The row that has a key already is going to be changed (REPLACE, ON DUPLICATE KEY UPDATE): it
  /// is locked exclusively, else shared.
  void set_changes_duplicates(bool on) { changes_duplicates_ = on; }

 protected:
  bool changes_duplicates_ = false;
};

}  // namespace sixfold::txn
