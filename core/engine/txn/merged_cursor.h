// MergedCursor iterates over the rows of a ReadView in the key range [begin, end), with a
// transaction's uncommitted changes applied on top. Keys and values point into the memory map or
// the write set. They are valid until the ReadView is renewed or released; after that, the caller
// must seek again.
//
// A seek that passes over many deleted rows records them in the write set as a DeletedRun. A
// transaction that repeatedly deletes the first row of a range then does not read them all again.
//
// Storage errors are thrown as SqlError (see ThrowStorageError()).
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "core/engine/txn/write_set.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

/// Throws a storage error as ER_UNKNOWN_ERROR (1105), with `status` in the message.
[[noreturn]] void ThrowStorageError(const Status& status);

class MergedCursor {
 public:
  /// Creates an unpositioned cursor. It sees the changes of statements numbered below
  /// `statement_limit`. `changes` may be null, and an empty `end` means no upper bound.
  MergedCursor(storage::ReadView& view, const WriteSet* changes, uint32_t statement_limit,
               std::string_view begin, std::string_view end);

  /// Replaces the range and leaves the cursor unpositioned, which is cheaper than creating another
  /// cursor. Returns false if that is not possible, and the cursor must then be discarded.
  bool SetRange(std::string_view begin, std::string_view end);

  /// Moves to the first row with key >= `target`.
  void SeekForward(std::string_view target);
  /// Moves to the last row with key < `target`, or to the last row of the range if `target` is
  /// empty.
  void SeekBackward(std::string_view target);
  void Next();
  void Prev();
  /// Takes several rows at once, or none, as storage::RowCursor::TakeRows() does. The last seek
  /// must have been forward.
  size_t TakeRows(std::span<storage::RowView> rows);

  bool Valid() const { return valid_; }
  std::string_view key() const { return from_changes_ ? entry_->key : base_->row().key; }
  std::string_view value() const { return value_; }

 private:
  /// SettleForward() and SettleBackward() make the nearer of `base_` and `entry_` the current row,
  /// and pass over the rows that the transaction has deleted.
  void SettleForward();
  void SettleBackward();
  bool InRange(const WriteSet::Entry* entry) const;
  /// SkipForward() and SkipBackward() move `entry_` past the entries that have no visible version.
  void SkipForward();
  void SkipBackward();
  void Use(const WriteSet::Version* version);
  void UseBase();
  /// Records in `passed_` that the cursor has moved past `entry_` without returning it.
  void NotePassed();
  /// Returns the write set's run of deleted rows if it is true for this cursor, or null.
  const WriteSet::DeletedRun* UsableRun() const;
  /// Returns true if the rows that the last seek passed should be recorded as a run.
  bool PassedLongRun() const;

  /// Describes the entries that the cursor has passed since the last seek.
  struct Passed {
    size_t deleted_rows = 0;
    std::string_view last_deleted;
    uint32_t statement = 0;       // The highest statement number of their newest versions.
    bool has_hidden_row = false;  // True if a later statement would see a row among them.
  };

  const storage::ReadView& view_;
  const WriteSet* changes_;  // may be null
  uint32_t statement_limit_;
  std::string begin_, end_;
  /// The cursor over the committed rows of the view.
  std::unique_ptr<storage::RowCursor> base_;
  const WriteSet::Entry* entry_ = nullptr;  // The next candidate in the write set, or null.
  bool valid_ = false;
  bool from_changes_ = false;
  std::string_view value_;
  Passed passed_;
};

/// Looks up `key` with `changes` (which may be null) applied on top of `view`, and sets `*value`.
/// Sees the changes of statements numbered below `statement_limit`. Returns false if there is no
/// such row.
bool MergedGet(storage::ReadView& view, const WriteSet* changes, uint32_t statement_limit,
               std::string_view key, std::string_view* value);

}  // namespace sixfold::txn
