#include "storage/backtrack/window_times.h"

#include <algorithm>

#include "storage/backtrack/backtrack_record.h"
#include "storage/client/commit_time_index.h"
#include "storage/log/time/time_map.h"

namespace sixfold::storage {
namespace {

StatusOr<TimeMap> ReadTimeMap(ReadView& current, const CommitPoint& earliest, int64_t now_us) {
  ASSIGN_OR_RETURN(const std::vector<ClockSegment> segments, ReadClockSegments(current));
  ASSIGN_OR_RETURN(const int64_t newest_us, CommitTimeIndex(current).NewestTime());
  RETURN_IF_ERROR(current.Verify());
  const ClockHistory clocks(segments);
  const Period extent{earliest.time_us,
                      std::max({earliest.time_us, newest_us, now_us + clocks.OffsetAt(newest_us)})};
  return TimeMap(clocks, extent, {extent}, now_us);
}

StatusOr<Lsn> OriginInWindow(const CommitPoint& earliest, const BacktrackRecord& backtrack) {
  if (backtrack.origin >= earliest.lsn) return backtrack.origin;
  return absl::OutOfRangeError("the state before the backtrack has left the backtrack window");
}

}  // namespace

StatusOr<int64_t> EarliestClockTime(VolumeHistory& history, ReadView& current, int64_t now_us) {
  ASSIGN_OR_RETURN(const CommitPoint earliest, history.Earliest(current.lsn()));
  ASSIGN_OR_RETURN(const TimeMap times, ReadTimeMap(current, earliest, now_us));
  const std::vector<Period> safe = times.SafePeriods();
  return safe.empty() ? times.present_us() : safe.front().from_us;
}

StatusOr<Lsn> LsnServedAt(VolumeHistory& history, ReadView& current, int64_t now_us,
                          int64_t time_us, Lsn newest) {
  ASSIGN_OR_RETURN(const CommitPoint earliest, history.Earliest(newest));
  ASSIGN_OR_RETURN(const BacktrackHistory past, ReadBacktrackHistory(current));
  const auto undone = std::ranges::find(past.records, time_us, &BacktrackRecord::started_us);
  if (undone != past.records.end()) return OriginInWindow(earliest, *undone);

  ASSIGN_OR_RETURN(const TimeMap times, ReadTimeMap(current, earliest, now_us));
  ASSIGN_OR_RETURN(const int64_t commit_us, times.CommitTimeAt(time_us));
  ASSIGN_OR_RETURN(const Lsn indexed, history.LsnAt(commit_us, newest));
  // The storage node that has looked up the time may have a longer window than another one.
  const Lsn lsn = std::max(indexed, earliest.lsn);
  if (lsn > newest) return absl::OutOfRangeError("the time has left the backtrack window");
  if (past.count == 0) return lsn;
  ASSIGN_OR_RETURN(const std::unique_ptr<ReadView> then, history.OpenPastView(lsn));
  ASSIGN_OR_RETURN(const auto marker, ReadBacktrackMarker(*then));
  return marker.has_value() ? OriginInWindow(earliest, *marker) : lsn;
}

}  // namespace sixfold::storage
