// Reads a base store at any LSN of the backtrack window, without a registered snapshot. Both rows
// and retained tombstones are followed back through their history (base_group.h).
//
// - PastView looks up single keys.
// - PastCursor iterates over a key range in either direction.
//
// Both read through a BaseView on which set_reads_window(true) was called, at that view's LSN. They
// fail with OutOfRange if the LSN is below the window floor of a group that they need, and with
// NotHeld() for the keys of another storage node. They must
// not be used for local keys (system_keys.h), which have no history. Not thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/copy/base_reader.h"
#include "storage/copy/group/stored_key_cursor.h"

namespace sixfold::storage {

/// Gives access to the history of the groups of a BaseView, which must outlive it.
class PastView {
 public:
  /// A group whose read transaction is open until the BaseView is renewed or released.
  struct Group {
    BaseView::GroupView* view = nullptr;
    MDB_txn* txn = nullptr;
    GroupTables tables;
    // The key range. It is valid until the next group is entered.
    std::string_view begin;
    std::string_view end;
  };

  explicit PastView(BaseView& view) : view_(view) {}

  Lsn lsn() const { return view_.snapshot_; }
  /// Works like BaseView::Get().
  StatusOr<bool> Get(std::string_view key, StoredVersion* version);
  /// Returns the lowest LSN that this copy can read. It is above the logged window floor if a
  /// repair has discarded history.
  StatusOr<Lsn> ReadableFrom();
  /// Returns the bytes that the history of all groups occupies.
  StatusOr<uint64_t> Bytes();

  /// Returns the first key from `key` on whose group may have a change above `since` that the
  /// recent layer lacks, or nullopt if there is none. It opens no group.
  std::optional<std::string> SkipUnchangedGroups(std::string_view key, Lsn since) const;
  /// Returns the group that holds `key`. Returns OutOfRange unless it has all versions since `lsn`.
  StatusOr<Group> Enter(std::string_view key, Lsn lsn);
  /// Returns NotHeld() unless the view's manifest holds [begin, end). Call it after entering a
  /// group, which may reveal that the keys have left this node.
  Status CheckHeld(std::string_view begin, std::string_view end) const;

 private:
  friend class PastCursor;

  StatusOr<Group> Check(const StatusOr<BaseView::Place>& place, Lsn lsn);
  /// Returns the group that holds the keys immediately before `key`, which must be above the first
  /// key of the volume. An empty `key` stands for the end of the volume.
  StatusOr<Group> EnterBefore(std::string_view key) { return Check(view_.EnterBefore(key), lsn()); }
  StatusOr<bool> Resolve(const Group& group, std::string_view key, std::string_view row_value,
                         StoredVersion* version) {
    return view_.Resolve(*group.view, key, row_value, version);
  }
  /// Looks for a version of `key` in the incarnations that the `retained` tombstones have ended.
  StatusOr<bool> ResolveDeleted(const Group& group, std::string_view key,
                                const std::vector<RetainedTombstone>& retained,
                                StoredVersion* version);

  BaseView& view_;
};

/// Iterates over the rows in [begin, end) that existed at the view's LSN. It has the interface of
/// BaseCursor, except that the direction changes only with a seek. The bounds must outlive it, and
/// an empty `end` means no upper bound.
class PastCursor {
 public:
  PastCursor(BaseView& view, std::string_view begin, std::string_view end)
      : view_(view), begin_(begin), end_(end) {}

  Status SeekForward(std::string_view target) { return Seek(true, target); }
  Status SeekBackward(std::string_view target) { return Seek(false, target); }
  Status Next() { return Advance(); }
  Status Prev() { return Advance(); }
  bool valid() const { return !rows_.empty(); }
  std::string_view key() const { return rows_.back().key; }
  const StoredVersion& version() const { return rows_.back().version; }

 private:
  struct Row {
    std::string key;
    StoredVersion version;
  };

  Status Seek(bool forward, std::string_view target);
  Status Advance();
  /// Enters the group in which a scan from `target` starts, and positions `keys_` in it.
  Status EnterGroup(const std::string& target);
  /// Advances `keys_`, across groups if necessary, until it is on a key that has rows.
  Status Settle();
  /// Returns true if no key at or beyond this stored key is within the bounds.
  bool IsPastBounds(std::string_view stored) const;
  Status LoadRows();
  Status LoadDeletedRows();

  PastView view_;
  const std::string_view begin_;
  const std::string_view end_;
  bool forward_ = true;
  std::string target_;  // The target of the last seek.
  PastView::Group group_;
  std::string group_edge_;  // The bound of `group_` in the direction of the scan.
  std::optional<StoredKeyCursor> keys_;
  std::vector<Row> rows_;  // The remaining rows of the current stored key, with the next one last.
};

}  // namespace sixfold::storage
