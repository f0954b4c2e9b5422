// Derives from the row kWindowFloorKey (storage/log/window_rows.h) which versions a checkpoint must
// retain for the backtrack window. The result depends on the log alone, so all copies retain the
// same window.
//
// Both functions return kMaxLsn if there is no window. They return LSN 0 if the row is corrupt,
// which keeps the window floors of the groups where they are until the row is repaired.
#pragma once

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/copy/checkpoint/checkpoint_batch.h"
#include "storage/copy/group/group_env.h"

namespace sixfold::storage {

/// Returns the floor that the table `rows` of a group holds.
Lsn ReadLoggedWindowFloor(MDB_txn* txn, const GroupTables& tables);
/// Returns the floor as of `to`. That is `stored`, unless `batch` changes the row.
StatusOr<Lsn> LoggedWindowFloorAfter(CheckpointBatch& batch, Lsn to, Lsn stored);

}  // namespace sixfold::storage
