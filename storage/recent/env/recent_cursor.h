// Reads the recent layer (the AZ's newest row versions, in shared memory) at the LSN of an MVCC
// read snapshot. For each key it yields the newest version at or below the snapshot, which may be a
// tombstone. Keys that have only newer versions are skipped.
//
// Not thread-safe. The returned views are valid for as long as the environment is open.
// The view of a long key (version_key.h) is valid only until the cursor moves.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/lmdb/version_key.h"
#include "storage/log/row_view.h"
#include "storage/recent/env/recent_version.h"

namespace sixfold::storage {

/// A cursor for point reads and scans of the recent layer.
class RecentCursor {
 public:
  virtual ~RecentCursor() = default;

  /// Sets the snapshot and invalidates the position.
  virtual Status Renew(Lsn snapshot) = 0;

  /// Lets the cursor become invalid as soon as it leaves [begin, end), instead of searching all
  /// remaining keys for one that the snapshot sees. It may still return keys outside the range. An
  /// empty `end` means no upper bound. The bounds must outlive the cursor.
  void set_range(std::string_view begin, std::string_view end) {
    begin_ = begin;
    end_ = end;
  }

  /// Stores the version of a key that the snapshot sees in `*version`. Returns false if the recent
  /// layer has none, in which case the caller consults the base store. Invalidates the position.
  virtual StatusOr<bool> Get(std::string_view user_key, RecentVersion* version) = 0;

  /// Moves to the first key at or after `target`.
  virtual Status SeekForward(std::string_view target) = 0;
  /// Moves to the last key before `target`, or to the last key if `target` is empty.
  virtual Status SeekBackward(std::string_view target) = 0;
  virtual Status Next() = 0;
  virtual Status Prev() = 0;
  /// Stores the current row and the rows after it in `rows`, moves past them, and returns their
  /// number. It stops at a tombstone, at a long key, and at a key that is not below `limit`. An
  /// empty `limit` means no bound.
  virtual StatusOr<size_t> TakeRows(std::string_view limit, std::span<RowView> rows) = 0;
  bool valid() const { return valid_; }
  std::string_view key() const { return key_; }
  const RecentVersion& version() const { return version_; }

  /// Returns a boundary between `from` and `to` such that no key between `from` and that boundary
  /// has a version above `since`, whatever the snapshot. A boundary lies immediately before the key
  /// of the same bytes. `to` may be lower than `from`, and neither may be empty. The position is
  /// not changed.
  virtual StatusOr<std::string> UnchangedUntil(std::string_view from, std::string_view to,
                                               Lsn since) const = 0;

 protected:
  Lsn snapshot_;
  std::string_view begin_;
  std::string_view end_;

  bool valid_ = false;
  std::string_view key_;
  RecentVersion version_;
};

}  // namespace sixfold::storage
