// Encodes the two kinds of system rows that describe the backtrack window (system_keys.h).
//
// The window floor is one row, whose value is:
//
//   offset  type  field    meaning
//   0       u8    version  1
//   1       u64   lsn      The floor, or 0 if the window starts at the commit that wrote this row.
//   9       i64   time_us  The commit time that the floor stands for, in microseconds.
//
// The commit time index has one row with an empty value for each batch that contains commits. Its
// key ends with the commit time of the batch. It is written by the last record of the batch, so its
// LSN covers all commits up to that time.
//
// Invariants, which the writer of the floor must keep:
// 1. The floor never decreases, and never exceeds the LSN of the commit that stores it.
// 2. A floor that names an LSN includes every commit with a commit time of at most `time_us`, and
//    no later commit. VolumeHistory::LsnAt() returns such an LSN.
// 3. Only index rows with a time of at most `time_us` are dropped.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {

/// The decoded value of the row kWindowFloorKey.
struct WindowFloor {
  Lsn lsn;
  int64_t time_us = 0;
  /// True if the floor has not advanced since the window was started. `time_us` is then only the
  /// time at which that commit was submitted. VolumeHistory::Earliest() has its commit time.
  bool initial = false;
};

/// Returns the value that starts a window at the LSN of the commit that stores it.
std::string EncodeWindowStart(int64_t now_us);
/// Returns the value that advances the floor to `lsn`, which must not be 0.
std::string EncodeWindowFloor(Lsn lsn, int64_t time_us);
/// Decodes the value of a row that was written at `row_lsn`. Returns DataLoss if it is malformed.
StatusOr<WindowFloor> DecodeWindowFloor(std::string_view value, Lsn row_lsn);

/// Returns the key of the index row for a commit time. Times before 1970 count as 0.
std::string CommitTimeKey(int64_t time_us);
/// Returns the time in the key of an index row. Returns DataLoss if it is not such a key.
StatusOr<int64_t> DecodeCommitTimeKey(std::string_view key);

/// Returns the prefixes of the index rows that expire when the time of the floor advances from
/// `old_us` to `new_us`. They must be dropped at once, by the commit that stores the new floor. To
/// end the window, delete the floor and pass the newest time as `new_us`. Rows expire in units of
/// about 17 seconds, so the result is often empty.
std::vector<std::string> ExpiredCommitTimePrefixes(int64_t old_us, int64_t new_us);

}  // namespace sixfold::storage
