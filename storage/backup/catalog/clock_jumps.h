// Keeps a clock that was ahead from making a restore return the wrong state.
//
// Commit times never decrease. After a clock was ahead, commits therefore carry a time in the
// future until the clock has caught up, and their true times are lost. The backup process records
// such a period as a ClockJumpName, which remains after the clock has caught up.
#pragma once

#include <string>

#include "storage/backup/catalog/timeline_index.h"

namespace sixfold::storage::backup {

/// A time that is at most this far ahead of the clock is attributed to skew between hosts.
inline constexpr int64_t kClockToleranceUs = 5'000'000;

/// Checks that commit times identify the state at `point`, which PointAtTime() has returned for
/// `head`. Fails with OutOfRange, naming the alternatives, if the commit times skip the point's
/// time because of a clock jump. Returns a warning if they are only doubtful, and otherwise an
/// empty string. Blocks.
StatusOr<std::string> CheckCommitTimes(ObjectStore& store, const Head& head,
                                       const RecoveryPoint& point, int64_t now_us);

}  // namespace sixfold::storage::backup
