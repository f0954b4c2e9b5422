// Checks a protection group for corruption by reading all of it. Every table must have the number
// of entries that it claims, and the rows must be in order and have valid checksums. The check runs
// in steps, so that the caller can pause between them and leave the disk to other work.
#pragma once

#include <string>
#include <vector>

#include "storage/copy/group/base_group.h"
#include "storage/lmdb/scan_ahead.h"

struct MDB_cursor;

namespace sixfold::storage {

/// The state of one incremental check of a group.
class GroupCheck {
 public:
  /// `txn` is a read transaction on the group and must outlive this object. Rows at or after `end`
  /// are counted but not verified; an empty `end` means no upper bound.
  GroupCheck(MDB_txn* txn, const GroupTables& tables, std::string_view end);
  ~GroupCheck();
  GroupCheck(const GroupCheck&) = delete;
  GroupCheck& operator=(const GroupCheck&) = delete;

  /// Checks about `bytes` more of entries. Returns false when the check is complete, and an error
  /// if it finds corruption. One thread at a time.
  StatusOr<bool> Step(size_t bytes);

 private:
  StatusOr<bool> CheckEntries(size_t bytes);
  Status BeginTable();
  Status EndTable(int code);
  Status CheckRunBytes() const;
  Status CheckRow(std::string_view key, std::string_view value);

  MDB_txn* const txn_;
  const GroupTables tables_;
  const std::string end_;
  std::vector<unsigned> remaining_tables_;  // The last one is being checked.
  MDB_cursor* cursor_ = nullptr;
  size_t entries_ = 0;      // The entries seen so far in the current table.
  size_t expected_ = 0;     // The entries that the current table claims to have.
  uint64_t run_bytes_ = 0;  // The blocks of sorted runs seen so far.
                            // These are used for the table `rows` only.
  std::vector<DroppedPrefix> dead_;
  /// The key of the previous row.
  std::string_view before_;
  ScanAhead ahead_;
};

}  // namespace sixfold::storage
