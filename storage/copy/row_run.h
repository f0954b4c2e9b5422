// Reads consecutive rows of a protection group in one guarded call (map_guard.h).
//
// A run consists of ordinary rows: each has a plain key and a correct checksum, is not deleted, and
// is not newer than the snapshot. The first other entry ends the run, and is left to BaseCursor,
// which knows about buckets and history and reports corruption.
#pragma once

#include <span>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/log/row_view.h"

struct MDB_cursor;

namespace sixfold::storage {

/// The length of a run, and the entry that follows it.
struct RowRun {
  size_t rows = 0;
  bool has_next = false;  // False if the run ends with the table.
  std::string_view next_key;
  std::string_view next_value;
};

/// Stores the ordinary rows that follow the position of `cursor` in `rows`, until it is full or a
/// key reaches `limit`. An empty `limit` means no bound. Leaves the cursor on the entry after the
/// run. Fails if a page cannot be read.
StatusOr<RowRun> ReadRowRun(MDB_cursor* cursor, Lsn snapshot, std::string_view limit,
                            std::span<RowView> rows);

}  // namespace sixfold::storage
