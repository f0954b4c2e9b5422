// The restore points of a base store are the points in time at which its past rows can still be
// read (see past_view.h). Together they form the history window, which covers the last
// `history_seconds`. They are listed in the file `moments` (docs/internals/formats/base.md).
//
// Invariants:
// 1. Restore points ascend by LSN and by time.
// 2. A restore point is durable in the list before any group is checkpointed beyond it, and
//    checkpoints retain the versions that the listed restore points see.
// 3. Restore points are removed only from the front of the list. A reader with an old list can
//    therefore tell from a group's window floor (base_group.h) which ones have expired.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"

namespace sixfold::storage {

/// Records that at the time `wall_us`, all commits up to `lsn` were visible in the AZ.
struct RestorePoint {
  int64_t wall_us = 0;  // Microseconds since 1970, UTC.
  Lsn lsn;
  bool operator==(const RestorePoint&) const = default;
};

/// The number of restore points in a full window. In a long window they are more than a second
/// apart, because the whole list is written at each checkpoint.
inline constexpr size_t kRestorePointsPerWindow = 4096;

/// Returns the new list of restore points. It appends to `listed` those of `added` that are not
/// below `applied`, the highest applied LSN of any group. It then removes all that precede the last
/// restore point at or before `start_us`.
std::vector<RestorePoint> MoveWindow(std::vector<RestorePoint> listed,
                                     const std::vector<RestorePoint>& added, Lsn applied,
                                     int64_t start_us);

/// Returns the contents of the file `moments` for this list.
std::string EncodeRestorePoints(const std::vector<RestorePoint>& restore_points);
/// Parses the contents of the file `moments`. Returns DataLoss if they are corrupt.
StatusOr<std::vector<RestorePoint>> DecodeRestorePoints(std::string_view bytes);
/// Reads the restore points of a base store. Returns an empty list if it has no history window.
StatusOr<std::vector<RestorePoint>> LoadRestorePoints(const std::string& base_directory);
/// Replaces the file `moments` atomically and durably.
Status StoreRestorePoints(const std::string& base_directory,
                          const std::vector<RestorePoint>& restore_points);

}  // namespace sixfold::storage
