// Graves: tombstones that no snapshot needs any more, but the history window does. They lie apart
// from `rows`, so that scans of the present do not wade through days of deleted rows.
//
//   in `meta`:  "grave", stored key -> bucket (version_key.h) of tombstones as row values
//
// Each leads to the history of one life of its key, and goes when that does. A key that is inserted
// again begins a chain of its own: nothing but reads of the past (past_view.h) looks here.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/copy/format/row_value.h"
#include "storage/copy/group/group_env.h"

namespace sixfold::storage {

struct Grave {
  std::string user_key;
  StoredVersion tombstone;
};

/// The graves of a group in one LMDB transaction, which outlives this.
class Graves {
 public:
  Graves(MDB_txn* txn, const GroupTables& tables) : txn_(txn), table_(tables.meta) {}

  /// The first stored key of [begin, end) that has any; "" is no end.
  StatusOr<std::optional<std::string>> FirstIn(std::string_view begin, std::string_view end) const;
  /// Those at a stored key whose history lies above `floor`. DataLoss where one is damaged.
  StatusOr<std::vector<Grave>> At(std::string_view stored, Lsn floor) const;
  /// Makes these, which ascend by key, or none the ones at a stored key.
  Status Replace(std::string_view stored, const std::vector<Grave>& graves);

 private:
  MDB_txn* txn_;
  unsigned table_;
};

}  // namespace sixfold::storage
