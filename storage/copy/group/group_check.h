// Reads through a group, so that whatever is damaged there is met: all its tables with as many
// entries as they should have, its rows in order and with sound checksums. Some of it at a time,
// so that who does so beside others can leave the disk to them in between.
#pragma once

#include <string>
#include <vector>

#include "storage/copy/group/base_group.h"
#include "storage/lmdb/scan_ahead.h"

struct MDB_cursor;

namespace sixfold::storage {

class GroupCheck {
 public:
  /// `txn`, which outlives it, reads the group; `end` as of VisitRows().
  GroupCheck(MDB_txn* txn, const GroupTables& tables, std::string_view end);
  ~GroupCheck();
  GroupCheck(const GroupCheck&) = delete;
  GroupCheck& operator=(const GroupCheck&) = delete;

  /// Goes on by entries of about so many bytes; false: that was all. Not OK: something is damaged.
  /// One thread at a time.
  StatusOr<bool> Step(size_t bytes);

 private:
  StatusOr<bool> Go(size_t bytes);
  Status BeginTable();
  Status EndTable(int code);
  Status LookAtRow(std::string_view key, std::string_view value);

  MDB_txn* const txn_;
  const GroupTables tables_;
  const std::string end_;
  std::vector<unsigned> todo_;  // tables, the one under way last
  MDB_cursor* cursor_ = nullptr;
  size_t entries_ = 0;   // of that one, so far
  size_t expected_ = 0;  // … and in all
  // Of the rows:
  std::vector<DroppedPrefix> dead_;
  std::string_view before_;
  ScanAhead ahead_;
};

}  // namespace sixfold::storage
