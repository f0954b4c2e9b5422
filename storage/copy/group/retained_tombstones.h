// Retained tombstones are tombstones (markers of deleted rows) that no MVCC snapshot needs any
// more, but the backtrack window still does. They are stored outside the table
// `rows`, so that scans of current data do not have to skip days of deleted rows.
//
//   table `meta`:  `grave`, stored key -> bucket (version_key.h) of tombstones, as row values
//
// Each tombstone leads to the history of one incarnation of its key, and is removed with that
// history. A key that is inserted again starts a new chain. Only reads of the window
// (past_view.h) look at retained tombstones.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/copy/format/row_value.h"
#include "storage/copy/group/group_env.h"

namespace sixfold::storage {

inline constexpr std::string_view kRetainedTombstonePrefix = "grave";

/// A retained tombstone and the key of its row.
struct RetainedTombstone {
  std::string user_key;
  StoredVersion tombstone;
};

/// Accesses the retained tombstones of a group in one LMDB transaction, which must outlive this
/// object.
class RetainedTombstones {
 public:
  RetainedTombstones(MDB_txn* txn, const GroupTables& tables) : txn_(txn), table_(tables.meta) {}

  /// Returns the first stored key in [begin, end) that has retained tombstones, or nullopt. An
  /// empty `end` means no upper bound.
  StatusOr<std::optional<std::string>> FirstIn(std::string_view begin, std::string_view end) const;
  /// Returns the tombstones at a stored key whose history is above `floor`, ordered by key and
  /// then by LSN. Sets `*omitted` if there are others. Returns DataLoss if one is corrupt.
  StatusOr<std::vector<RetainedTombstone>> At(std::string_view stored, Lsn floor,
                                              bool* omitted = nullptr) const;
  /// Replaces the tombstones at a stored key with `retained`, which must be sorted by key. An empty
  /// list deletes the entry.
  Status Replace(std::string_view stored, const std::vector<RetainedTombstone>& retained);
  /// Deletes the tombstones at the stored keys in [begin, end).
  Status RemoveIn(std::string_view begin, std::string_view end);

 private:
  MDB_txn* txn_;
  unsigned table_;
};

}  // namespace sixfold::storage
