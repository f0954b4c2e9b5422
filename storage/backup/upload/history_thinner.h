// Chooses the restorable times that a backup gives up when its disk is short of space. It keeps the
// old end of the history, because the state before an error may be there.
//
// It releases only as many bytes as it is asked for, in this order:
//
// 1. The unfinished exports of timelines that have ended, which restore nothing.
// 2. The log after each export, oldest export first and from the end of that log backward. The
//    export then restores a shorter period, and finally a single point.
// 3. The points between the first and the last, beginning where they are closest together.
// 4. The first point.
// 5. The old point, but only on request. It is the newest point that is older than a given time,
//    or else the first one.
//
// A step that frees nothing, for example because a snapshot needs the same objects, is left out.
// The thinner only adds gaps to heads. The functions block. One thread at a time.
#pragma once

#include <vector>

#include "storage/backup/catalog/needed_objects.h"

namespace sixfold::storage::backup {

class HistoryThinner {
 public:
  struct Timeline {
    Head head;
    TimelineIndex* index = nullptr;  // It must outlive the thinner.
    bool ended = false;              // True if no process continues the timeline.
    /// This export and all later ones are never released.
    std::optional<ManifestName> kept_from;
  };

  /// `timelines` are those of one volume, oldest first. `roots` must outlive the thinner.
  HistoryThinner(std::vector<Timeline> timelines, const std::vector<Snapshot>& roots,
                 int64_t old_point_us)
      : timelines_(std::move(timelines)), roots_(roots), old_point_us_(old_point_us) {}

  /// Releases at least `bytes` if that is possible, and returns the bytes released.
  StatusOr<uint64_t> Release(uint64_t bytes, bool including_old_point);
  /// Returns the bytes that Release() could free at most.
  StatusOr<uint64_t> ReleasableBytes() const;

  const std::vector<Timeline>& timelines() const { return timelines_; }

 private:
  struct Point {
    size_t timeline = 0;
    ExportSpan span;
    bool releasable = false;
    bool old = false;
  };

  /// Returns the exports of all timelines, oldest first.
  std::vector<Point> Points() const;
  /// Returns the index of the point to remove next, or nullopt if none is left.
  static std::optional<size_t> ChoosePoint(const std::vector<Point>& points, bool including_old);
  /// Releases the latest times after a point that free `bytes`, or else all of them.
  StatusOr<uint64_t> ShortenLog(const Point& point, uint64_t bytes);
  /// Releases the times between `after_us` and `before_us`, unless that frees nothing.
  StatusOr<uint64_t> ReleaseTimes(size_t timeline, int64_t after_us, int64_t before_us);
  StatusOr<uint64_t> BytesFreedBy(size_t timeline, const Gap& gap) const;
  StatusOr<uint64_t> NeededBytes(size_t timeline, const Head& head) const;

  std::vector<Timeline> timelines_;
  const std::vector<Snapshot>& roots_;
  const int64_t old_point_us_;
};

}  // namespace sixfold::storage::backup
