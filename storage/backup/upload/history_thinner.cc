#include "storage/backup/upload/history_thinner.h"

#include <algorithm>

#include "core/base/sim_hooks.h"

namespace sixfold::storage::backup {

StatusOr<uint64_t> HistoryThinner::Release(uint64_t bytes, bool including_old_point) {
  uint64_t freed = 0;
  for (size_t i = 0; i < timelines_.size(); ++i) {
    if (!timelines_[i].ended) continue;
    ASSIGN_OR_RETURN(const uint64_t more,
                     ReleaseTimes(i, timelines_[i].head.latest_us, Gap::kNoEnd));
    freed += more;
  }
  for (const Point& point : Points()) {
    if (freed >= bytes || !point.releasable) continue;
    ASSIGN_OR_RETURN(const uint64_t more, ShortenLog(point, bytes - freed));
    freed += more;
  }
  for (std::vector<Point> points = Points(); freed < bytes;) {
    const std::optional<size_t> chosen = ChoosePoint(points, including_old_point);
    if (!chosen) break;
    const Point point = points[*chosen];
    points.erase(points.begin() + static_cast<ptrdiff_t>(*chosen));
    ASSIGN_OR_RETURN(const uint64_t more, ReleaseTimes(point.timeline, point.span.times.from_us - 1,
                                                       point.span.next_us));
    freed += more;
  }
  return freed;
}

StatusOr<uint64_t> HistoryThinner::ReleasableBytes() const {
  uint64_t bytes = 0;
  for (size_t i = 0; i < timelines_.size(); ++i) {
    const Timeline& timeline = timelines_[i];
    if (!timeline.ended && !timeline.kept_from) continue;
    const int64_t before_us = timeline.kept_from ? timeline.kept_from->time_us : Gap::kNoEnd;
    ASSIGN_OR_RETURN(const uint64_t more, BytesFreedBy(i, {Gap::Cause::kReleased, -1, before_us}));
    bytes += more;
  }
  return bytes;
}

std::vector<HistoryThinner::Point> HistoryThinner::Points() const {
  std::vector<Point> points;
  std::optional<size_t> old;
  for (size_t i = 0; i < timelines_.size(); ++i) {
    const Timeline& timeline = timelines_[i];
    for (const ExportSpan& span : RetainedSpans(*timeline.index, timeline.head)) {
      const int64_t time_us = span.times.from_us;
      if (span.manifest > timeline.head.last_manifest || time_us > timeline.head.latest_us) break;
      if (timeline.head.GapAt(time_us) == nullptr && (!old || time_us <= old_point_us_))
        old = points.size();
      points.push_back(
          {i, span, timeline.kept_from ? span.manifest < *timeline.kept_from : timeline.ended});
    }
  }
  if (old) points[*old].old = true;
  return points;
}

std::optional<size_t> HistoryThinner::ChoosePoint(const std::vector<Point>& points,
                                                  bool including_old) {
  std::optional<size_t> chosen;
  uint64_t lowest_loss = UINT64_MAX;
  for (size_t i = 0; i < points.size(); ++i) {
    if (!points[i].releasable) continue;
    if (SIM_BROKEN(kOldPointReleased)) return i;
    if (points[i].old && !including_old) continue;
    // The loss of an inner point is the length of the time that is then without any.
    const int64_t next_us = i + 1 < points.size() ? points[i + 1].span.times.from_us : Gap::kNoEnd;
    const uint64_t loss =
        points[i].old ? UINT64_MAX - 1
        : i == 0      ? UINT64_MAX - 2
                      : static_cast<uint64_t>(std::abs(next_us - points[i - 1].span.times.from_us));
    if (loss >= lowest_loss) continue;
    chosen = i;
    lowest_loss = loss;
  }
  return chosen;
}

StatusOr<uint64_t> HistoryThinner::ShortenLog(const Point& point, uint64_t bytes) {
  const Period& times = point.span.times;
  // The period can end wherever a log object does.
  std::vector<int64_t> ends_us = {times.from_us};
  for (const auto& [name, size] : timelines_[point.timeline].index->log()) {
    if (name.last_commit_us > ends_us.back() && name.last_commit_us < times.to_us)
      ends_us.push_back(name.last_commit_us);
  }
  // An end that frees no more than a later one would give up times for nothing.
  const auto freed_by = [&](size_t end) {
    return BytesFreedBy(point.timeline, {Gap::Cause::kReleased, ends_us[end], point.span.next_us});
  };
  ASSIGN_OR_RETURN(const uint64_t most, freed_by(0));
  if (most == 0) return uint64_t{0};
  size_t enough = 0;
  for (size_t too_late = ends_us.size(); too_late - enough > 1;) {
    const size_t middle = (enough + too_late) / 2;
    ASSIGN_OR_RETURN(const uint64_t freed, freed_by(middle));
    (freed >= std::min(bytes, most) ? enough : too_late) = middle;
  }
  return ReleaseTimes(point.timeline, ends_us[enough], point.span.next_us);
}

StatusOr<uint64_t> HistoryThinner::ReleaseTimes(size_t timeline, int64_t after_us,
                                                int64_t before_us) {
  const Gap gap{Gap::Cause::kReleased, after_us, before_us};
  ASSIGN_OR_RETURN(const uint64_t freed, BytesFreedBy(timeline, gap));
  if (freed > 0) timelines_[timeline].head.AddGap(gap);
  return freed;
}

StatusOr<uint64_t> HistoryThinner::BytesFreedBy(size_t timeline, const Gap& gap) const {
  Head head = timelines_[timeline].head;
  ASSIGN_OR_RETURN(const uint64_t before, NeededBytes(timeline, head));
  head.AddGap(gap);
  ASSIGN_OR_RETURN(const uint64_t after, NeededBytes(timeline, head));
  return before - std::min(before, after);
}

StatusOr<uint64_t> HistoryThinner::NeededBytes(size_t timeline, const Head& head) const {
  NeededObjects needed(*timelines_[timeline].index);
  RETURN_IF_ERROR(needed.AddPeriods(head));
  for (const Snapshot& root : roots_) {
    if (root.point.timeline == head.timeline) RETURN_IF_ERROR(needed.AddPoint(root.point));
  }
  return needed.Bytes();
}

}  // namespace sixfold::storage::backup
