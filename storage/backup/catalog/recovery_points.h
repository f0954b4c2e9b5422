// Finds the timelines in a backup location, and turns a time or an LSN into a recovery point.
//
// These functions write nothing but damage marks. They block, and are thread-safe.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "storage/backup/catalog/timeline_index.h"

namespace sixfold::storage::backup {

/// Returns the head of a timeline, or nullopt if it has none. A damaged head is logged, and
/// replaced by one that is derived from the timeline's other objects.
StatusOr<std::optional<Head>> LoadHead(ObjectStore& store, const TimelineId& timeline);

/// Returns the timelines that have a head and whose paths start with `path`, in ascending order.
StatusOr<std::vector<TimelineId>> ListTimelines(ObjectStore& store, const std::string& path);

/// Returns the heads of the timelines whose paths start with `path`, which is empty or ends with
/// "/". The timelines of a volume are adjacent, oldest first.
StatusOr<std::vector<Head>> LoadHeads(ObjectStore& store, const std::string& path = "");

/// Returns derived heads for the timelines that have lost theirs. A timeline that only holds the
/// objects of `snapshots` needs no head, and is left out. This lists the whole location.
StatusOr<std::vector<Head>> DeriveMissingHeads(ObjectStore& store,
                                               const std::vector<Snapshot>& snapshots);

/// Returns the map of the clock times of one volume's timelines, which must be oldest first.
/// `now_us` is passed to TimeMap.
TimeMap TimeMapOf(std::span<const Head> heads, std::optional<int64_t> now_us = std::nullopt);

/// Returns the restorable periods for a message, such as "<time> to <time>", or "none".
std::string DescribePeriods(const std::vector<Head>& heads);

/// Receives the text of something that the operator must know. It may be null.
using WarningCallback = std::function<void(std::string warning)>;

/// Returns the warning that an older export replaces one that has `damage`.
std::string OlderExportWarning(const Status& damage, const ManifestName& used);
/// Explains why a gap cannot be restored, as in "a backtrack was in progress".
std::string_view DescribeCause(Gap::Cause cause);

/// Returns the point that contains exactly the commits with a commit time of at most `time_us`. If
/// the newest export before that time is known to be damaged, the point has an older one. Fails
/// with OutOfRange if none of the timelines can restore that time, and with DataLoss if an object
/// that it needs is missing or damaged.
StatusOr<RecoveryPoint> PointAtCommitTime(ObjectStore& store, const std::vector<Head>& heads,
                                          int64_t time_us, const WarningCallback& warn = nullptr);
/// Like PointAtCommitTime(), but for the clock time that a user has given. Also fails with
/// OutOfRange if that time is ambiguous. `now_us` is passed to TimeMap.
StatusOr<RecoveryPoint> PointAtTime(ObjectStore& store, const std::vector<Head>& heads,
                                    int64_t clock_us, const WarningCallback& warn = nullptr,
                                    std::optional<int64_t> now_us = std::nullopt);

/// Returns the point at the end of the last restorable period of a timeline, which must have one.
StatusOr<RecoveryPoint> LatestPoint(ObjectStore& store, const Head& head,
                                    const WarningCallback& warn = nullptr);

/// Returns the point at `lsn`, which must not be above the end of the timeline's log. Its time is
/// an upper bound. Fails with OutOfRange if all exports of the timeline are newer.
StatusOr<RecoveryPoint> PointAtLsn(ObjectStore& store, const Head& head, Lsn lsn);

struct TimelineDamage {
  std::vector<Gap> gaps;
  Status error;  // The cause of the first gap.
};
/// Returns the retained times of `head` that no export can restore, because objects are missing or
/// known to be damaged.
StatusOr<TimelineDamage> FindDamage(TimelineIndex& index, const Head& head);

/// Returns true if the restorable period in the stored head still needs the objects of `point`. A
/// hold or a snapshot that was stored before this call then protects all of them.
StatusOr<bool> IsRetained(ObjectStore& store, const RecoveryPoint& point);

}  // namespace sixfold::storage::backup
