// Iterates over every stored key of a protection group that has a row, versions in a sorted run, or
// a retained tombstone (retained_tombstones.h). Together these are all keys that existed at some
// LSN of the backtrack window. They are read in one transaction, so a version that moves from one
// place to another is never missed.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "storage/copy/group/group_env.h"
#include "storage/copy/group/retained_tombstones.h"
#include "storage/copy/runs/run_cursor.h"
#include "storage/lmdb/prefix_cursor.h"
#include "storage/lmdb/scan_ahead.h"

namespace sixfold::storage {

/// A cursor in a read transaction. It keeps the direction of its last seek. Not thread-safe.
class StoredKeyCursor {
 public:
  /// Receives a user key and its encoded row value (row_value.h).
  using RowValueVisitor = std::function<Status(std::string_view key, std::string_view row_value)>;
  /// Receives a user key and the LSN of a commit that changed it.
  using ChangeVisitor = std::function<void(std::string_view key, Lsn lsn)>;

  /// Tells whether the cursor visits retained tombstones (kWindow) or not.
  enum class Scope { kCurrent, kWindow };

  StoredKeyCursor(MDB_txn* txn, const GroupTables& tables, Scope scope = Scope::kWindow)
      : txn_(txn),
        tables_(tables),
        scope_(scope),
        rows_(txn, tables.rows, ""),
        retained_(txn, tables.meta, kRetainedTombstonePrefix) {}

  /// Moves to the first stored key at or after `stored`.
  Status SeekForward(std::string_view stored);
  /// Moves to the last stored key before `stored`, or to the last one if `stored` is empty.
  Status SeekBackward(std::string_view stored);
  /// Moves one key further. Requires valid(), as do the functions after it.
  Status Advance();
  bool valid() const { return on_row_ || on_run_ || on_retained_; }
  std::string_view key() const { return key_; }
  bool has_row() const { return on_row_; }
  /// Returns the value in the table `rows`. Requires has_row().
  std::string_view row() const { return rows_.value(); }
  /// Returns the versions in the sorted runs, or null if they do not have the key.
  const RunCursor* runs() const { return on_run_ ? &*runs_ : nullptr; }
  /// Returns the size of the key with its row or, if there is none, with its versions in the runs.
  size_t bytes() const {
    return on_row_ ? key().size() + row().size() : on_run_ ? runs_->bytes() : key().size();
  }
  bool has_retained_tombstones() const { return on_retained_; }

  /// Visits the entries of the table `rows` at this stored key, in key order.
  Status VisitRowValues(const RowValueVisitor& visit) const;
  /// Visits the rows, runs and retained tombstones at this stored key whose LSN is above `since`. A
  /// user key may be visited more than once.
  Status VisitChanges(Lsn since, const ChangeVisitor& visit) const;

 private:
  Status OpenRuns();
  void ChooseNearest();

  MDB_txn* const txn_;
  const GroupTables tables_;
  const Scope scope_;
  PrefixCursor rows_;
  std::optional<RunCursor> runs_;  // The first seek opens it.
  PrefixCursor retained_;
  ScanAhead ahead_;
  bool forward_ = true;
  std::string_view key_;
  // These tell which of the cursors are on the current key.
  bool on_row_ = false;
  bool on_run_ = false;
  bool on_retained_ = false;
};

}  // namespace sixfold::storage
