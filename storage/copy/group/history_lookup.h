// Finds an older version of a row in the history table of a protection group (base_group.h).
#pragma once

#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/copy/format/row_value.h"

struct MDB_cursor;

namespace sixfold::storage {

/// Stores the newest version of `user_key` at or below `snapshot` in `*version`. The search starts
/// with the versions that the checkpoint at LSN `checkpoint` retained, and continues with older
/// checkpoints. `history` is a cursor on the history table, and may be null if `checkpoint` is 0.
/// Returns false if the row did not exist at `snapshot`, and DataLoss if its history is missing.
StatusOr<bool> FindInHistory(MDB_cursor* history, std::string_view user_key, Lsn checkpoint,
                             Lsn snapshot, StoredVersion* version);

/// Returns the versions of `user_key` that the checkpoint at LSN `checkpoint` retained, newest
/// first. The last one names the next older checkpoint. Returns DataLoss if there are none.
StatusOr<std::vector<StoredVersion>> ReadRetainedVersions(MDB_cursor* history,
                                                          std::string_view user_key,
                                                          Lsn checkpoint);

}  // namespace sixfold::storage
