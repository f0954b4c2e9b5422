// Lets scans jump over long runs of deleted rows. A table that is used as a queue starts with such
// a run, which would otherwise make every read of its first row slower than the one before.
//
// A scan that has stepped over a run records that the range has no row at its snapshot. That stays
// true at another snapshot for every key that has no version between the two, which the recent
// layer can check without visiting the keys. The deleted rows may be in the recent layer or in the
// base store. The ranges are only a cache: losing one costs another walk over its rows.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/base/status.h"
#include "storage/recent/env/recent_cursor.h"

namespace sixfold::storage {

/// States that no row with a key in [begin, end) exists at `lsn`.
struct DeletedRange {
  std::string begin;
  std::string end;
  Lsn lsn;
};

/// A bounded set of ranges that do not overlap. Thread-safe.
class DeletedRanges {
 public:
  static constexpr size_t kMaxRanges = 512;

  /// Returns the range that contains `key`, or else the nearest one in the given direction.
  std::optional<DeletedRange> Find(std::string_view key, bool forward) const;
  /// Adds a range in place of what is known about its keys, unless that is more recent. If there
  /// are too many ranges, the one with the lowest LSN is dropped.
  void Add(DeletedRange range);

 private:
  mutable Mutex mutex_;
  std::map<std::string, DeletedRange, std::less<>> by_end_ ABSL_GUARDED_BY(mutex_);
};

/// Follows one scan through one run of deleted rows. One thread at a time.
class DeletedRun {
 public:
  struct Scan {
    bool forward;
    Lsn snapshot;
    const RecentCursor* recent;  // Null if the scan does not read the recent layer.
    Lsn covered_from;            // The recent layer has all versions above this LSN.
  };

  /// Starts the run at the deleted row `key`.
  DeletedRun(DeletedRanges& known, const Scan& scan, std::string_view key);

  /// Extends the run to the deleted row `key`, which has taken `steps` steps to reach. Returns true
  /// if the run is known to go further, in which case the scan should seek to frontier().
  StatusOr<bool> Extend(std::string_view key, size_t steps);
  /// Returns the far boundary of the run. It lies immediately before the key of the same bytes.
  const std::string& frontier() const { return frontier_; }
  /// Records the run for later scans, if it is long enough.
  void Finish();

 private:
  /// Moves the frontier as far through `ahead_` as no row can have appeared. Returns false if it
  /// has not moved.
  StatusOr<bool> Jump();

  DeletedRanges& known_;
  const Scan scan_;
  std::string start_;  // The near boundary.
  std::string frontier_;
  std::optional<DeletedRange> ahead_;  // The known range that the scan is in or reaches next.
  size_t steps_ = 0;
  bool jumped_ = false;
};

}  // namespace sixfold::storage
