// Determines which objects of a timeline its head and its snapshots need.
//
// Each export serves the times from its own up to that of the next export. It is needed, with the
// log up to the last of these times, unless all of them have expired or have been released.
//
// The functions block. One thread at a time.
#pragma once

#include <set>
#include <vector>

#include "storage/backup/catalog/timeline_index.h"

namespace sixfold::storage::backup {

/// An export, with the retained times that are normally restored from it.
struct ExportSpan {
  ManifestName manifest;
  Period times;         // It ends with Gap::kNoEnd if it includes the future.
  int64_t next_us = 0;  // The time of the next export, or Gap::kNoEnd.

  /// Returns true if no time is released between this span and the following one.
  bool Reaches(const ExportSpan& next) const { return times.to_us >= next.times.from_us - 1; }
};

/// Returns the exports that the retained periods of `head` need, oldest first.
std::vector<ExportSpan> RetainedSpans(const TimelineIndex& index, const Head& head);

/// Returns the first listed log object that completes the state at `time_us` for a restore from
/// `manifest`, or nullopt if the listed log has no commit at or after that time.
std::optional<LogName> FindLogAtTime(const TimelineIndex& index, const ManifestName& manifest,
                                     int64_t time_us);

class NeededObjects {
 public:
  /// `index` must outlive this object.
  explicit NeededObjects(TimelineIndex& index) : index_(index) {}

  Status AddPeriods(const Head& head);
  Status AddPoint(const RecoveryPoint& point);

  /// Returns true if the object, whose name is relative to the timeline, is needed or unknown.
  bool Contains(std::string_view name) const;
  /// Returns the stored size of the needed log, chunks and manifests.
  uint64_t Bytes() const;

 private:
  Status AddManifest(const ManifestName& name);
  bool ContainsLog(const LogName& log) const;
  bool ContainsChunk(const ChunkName& chunk) const {
    return chunk.time_us >= chunks_since_us_ || chunks_.contains(chunk);
  }

  TimelineIndex& index_;
  bool has_head_ = false;
  std::set<ManifestName> manifests_;
  std::set<ChunkName> chunks_;
  std::set<std::string, std::less<>> specs_;
  int64_t chunks_since_us_ = INT64_MAX;
  std::vector<std::pair<Lsn, Lsn>> log_ranges_;
};

}  // namespace sixfold::storage::backup
