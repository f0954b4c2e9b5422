// TableWriter changes the rows of one table together with all their index entries.
//
// Rows are full rows in definition order. The caller has already converted the values to the column
// types and checked NOT NULL. A row to be updated or deleted must have been read with
// LockMode::kExclusive in the same statement.
//
// Unless foreign_key_checks is off, the writer checks foreign keys and runs their actions. A
// violation throws ER_ROW_IS_REFERENCED_2 (1451) or ER_NO_REFERENCED_ROW_2 (1452).
#pragma once

#include <cstdint>
#include <span>

#include "core/engine/txn/transaction.h"
#include "core/engine/types/value.h"

namespace sixfold::txn {

/// The result of an insert or update. If `ok` is false, the row has a duplicate key and was not
/// written.
struct WriteResult {
  bool ok = true;
  /// The ordinal of the unique index that has the duplicate.
  int duplicate_index = -1;
  /// The conflicting row, which is now locked. It is allocated in the caller's arena.
  std::span<const types::Value> existing;
  types::Value existing_row_id;  // Its implicit row id, or NULL if the table has none.
};

class TableWriter;

/// The change of one child row that a foreign key action requires.
struct CascadeAction {
  const catalog::TablePtr& table;
  TableWriter& writer;  // The writer through which the row must be changed.
  std::span<const types::Value> row;
  types::Value row_id;
  /// The columns to update and their new values. Both are empty if the row is to be deleted.
  std::span<const uint32_t> columns;
  std::span<const types::Value> values;
  Arena* arena;
};

/// Carries out foreign key actions. The executor implements it, so that child rows take the same
/// path as all other rows and get their generated columns computed.
class CascadeRunner {
 public:
  virtual ~CascadeRunner() = default;
  /// Changes the row, or returns the duplicate that prevents it.
  virtual WriteResult RunAction(const CascadeAction& action) = 0;
};

class TableWriter {
 public:
  virtual ~TableWriter() = default;
  /// Inserts a row, assigning its implicit row id if the table has one. A duplicate key is returned
  /// rather than thrown, because it is a normal case for INSERT IGNORE, REPLACE and ON DUPLICATE
  /// KEY UPDATE.
  virtual WriteResult Insert(std::span<const types::Value> row, Arena* arena) = 0;
  /// Replaces `old_row` with `new_row`, or returns the duplicate that prevents it. `row_id` is used
  /// only if the table has an implicit row id. Throws ER_CHECKREAD (1020) if `old_row` is out of
  /// date (see Reread()).
  virtual WriteResult Update(std::span<const types::Value> old_row,
                             std::span<const types::Value> new_row, types::Value row_id,
                             Arena* arena) = 0;
  /// Deletes a row. `row_id` is used only if the table has an implicit row id.
  virtual void Delete(std::span<const types::Value> row, types::Value row_id, Arena* arena) = 0;
  /// Updates `row` if a foreign key action, triggered by an earlier row of the statement, has
  /// changed it since it was read. Returns false if the row has been deleted.
  virtual bool Reread(std::span<types::Value> row, types::Value row_id, Arena* arena) {
    return true;
  }
  /// Restricts a partitioned table to the stores (partitions or subpartitions) with these ordinals.
  /// Writing a new row to another store throws ER_ROW_DOES_NOT_MATCH_GIVEN_PARTITION_SET (1748).
  virtual void SelectStores(std::span<const uint32_t> stores) {}
  virtual void set_foreign_key_checks(bool on) = 0;
  /// Declares that the caller changes the conflicting row after a duplicate key, as REPLACE and ON
  /// DUPLICATE KEY UPDATE do. That row is then locked in exclusive rather than shared mode.
  void set_changes_duplicates(bool on) { changes_duplicates_ = on; }
  /// Sets the object that carries out foreign key actions. Without one, the writer changes child
  /// rows itself, which is correct only if they have no generated columns.
  void set_cascade_runner(CascadeRunner* runner) { cascade_runner_ = runner; }

 protected:
  CascadeRunner* cascade_runner_ = nullptr;
  bool changes_duplicates_ = false;
};

}  // namespace sixfold::txn
