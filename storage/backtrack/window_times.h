// Finds the states of the backtrack window by the times that users give (storage/log/time).
//
// In each function, `current` is a recent view, and `now_us` the time of this host's clock. They
// fail with FailedPrecondition if the volume has no window, and with the errors of the view.
#pragma once

#include "storage/client/volume_history.h"

namespace sixfold::storage {

/// Returns the earliest clock time in the window.
StatusOr<int64_t> EarliestClockTime(VolumeHistory& history, ReadView& current, int64_t now_us);

/// Returns the LSN, at most `newest`, of the state that clients saw at the clock time `time_us`. A
/// time during a backtrack gives the state before that backtrack. So does its recorded start, even
/// if the clock was wrong. Fails with OutOfRange if the time is in the future or precedes the
/// window, and like TimeMap::CommitTimeAt() if it is ambiguous.
StatusOr<Lsn> LsnServedAt(VolumeHistory& history, ReadView& current, int64_t now_us,
                          int64_t time_us, Lsn newest);

}  // namespace sixfold::storage
