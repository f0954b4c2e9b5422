// Iterates over every stored key of a protection group that has a row, a retained tombstone
// (retained_tombstones.h) or both. Together these are all keys that existed at some LSN of the
// backtrack window. Both tables are read in one transaction, so a tombstone that a checkpoint moves
// from one to the other is never missed.
#pragma once

#include <functional>
#include <string_view>

#include "storage/copy/group/group_env.h"
#include "storage/copy/group/prefix_cursor.h"
#include "storage/copy/group/retained_tombstones.h"
#include "storage/lmdb/scan_ahead.h"

namespace sixfold::storage {

/// A cursor in a read transaction. It keeps the direction of its last seek. Not thread-safe.
class StoredKeyCursor {
 public:
  /// Receives a user key and its encoded row value (row_value.h).
  using RowValueVisitor = std::function<Status(std::string_view key, std::string_view row_value)>;
  /// Receives a user key and the LSN of a commit that changed it.
  using ChangeVisitor = std::function<void(std::string_view key, Lsn lsn)>;

  StoredKeyCursor(MDB_txn* txn, const GroupTables& tables)
      : txn_(txn),
        tables_(tables),
        rows_(txn, tables.rows, ""),
        retained_(txn, tables.meta, kRetainedTombstonePrefix) {}

  /// Moves to the first stored key at or after `stored`.
  Status SeekForward(std::string_view stored);
  /// Moves to the last stored key before `stored`, or to the last one if `stored` is empty.
  Status SeekBackward(std::string_view stored);
  /// Moves one key further. Requires valid(), as do the functions after it.
  Status Advance();
  bool valid() const { return on_row_ || on_retained_; }
  std::string_view key() const { return on_row_ ? rows_.key() : retained_.key(); }
  bool has_retained_tombstones() const { return on_retained_; }

  /// Visits the entries of the table `rows` at this stored key, in key order.
  Status VisitRowValues(const RowValueVisitor& visit) const;
  /// Visits the rows and retained tombstones at this stored key whose LSN is above `since`. A user
  /// key may be visited more than once.
  Status VisitChanges(Lsn since, const ChangeVisitor& visit) const;

 private:
  void ChooseNearest();

  MDB_txn* const txn_;
  const GroupTables tables_;
  PrefixCursor rows_;
  PrefixCursor retained_;
  ScanAhead ahead_;
  bool forward_ = true;
  // These tell which of the two cursors are on the current key.
  bool on_row_ = false;
  bool on_retained_ = false;
};

}  // namespace sixfold::storage
