// Decides how much of a volume's backup to keep, and deletes the rest.
//
// Normally the backup reaches back for the retention period. When the location is nearly full, each
// pass gives up a little more: first the timelines before a gap, then the oldest export with its
// log. It asks for a new export while there is still room for one beside the last. It never deletes
// the last export.
//
// Run() blocks. One thread at a time.
#pragma once

#include <set>
#include <vector>

#include "storage/backup/catalog/garbage_collector.h"
#include "storage/backup/upload/backup_options.h"
#include "storage/backup/upload/settled_clock.h"
#include "storage/backup/upload/space_limited_store.h"

namespace sixfold::storage::backup {

struct RetentionResult {
  int64_t earliest_us = 0;  // The current timeline's period should be shortened to start here.
  std::vector<Head> earlier_timelines;  // Oldest first.
  std::set<TimelineId> lost_timelines;  // Those of them that have no manifest left.
  uint64_t volume_bytes = 0;            // The stored size of the volume's objects.
  uint64_t export_bytes = 0;            // The uncompressed size of the last export.
  uint64_t pinned_bytes = 0;  // The size of the location without the volume's continuous backup.
  bool low_on_space = false;
  bool shortened = false;    // True if this pass has given up times within the retention period.
  bool frees_space = false;  // True if it has left objects for a later pass to delete.
  bool wants_export = false;
  Status damage;  // DataLoss if the latest state of the current timeline cannot be restored.
};

/// Returns true if a location of this size should start to give up old backups.
inline bool IsLowOnSpace(uint64_t used_bytes, uint64_t limit_bytes) {
  return used_bytes > limit_bytes / 10 * 6;
}

/// Returns true if a location of this size could soon be unable to hold a second export.
inline bool IsSpaceWatched(uint64_t used_bytes, uint64_t limit_bytes) {
  return used_bytes > limit_bytes / 3;
}

class Retention {
 public:
  /// The references must outlive this object.
  Retention(const Clock& clock, const BackupOptions& options, SpaceLimitedStore& store,
            const Uuid& volume)
      : options_(options),
        store_(store),
        path_(VolumePath(options.cluster_id, volume)),
        collector_(store, clock, path_),
        expiry_clock_(clock, options.clock_settle_ms) {}

  /// Runs one pass. `current` is the stored head of the timeline that is being written, or null.
  StatusOr<RetentionResult> Run(const Head* current, int64_t now_us);

 private:
  Status MeasureLocation();
  Status ExpireTimelines(const Head* current, int64_t cutoff_us, RetentionResult* result);
  /// Gives up the oldest timeline or export, if there is more than one.
  Status ReleaseSpace(const Head& current, const TimelineIndex& index, RetentionResult* result);

  const BackupOptions& options_;
  SpaceLimitedStore& store_;
  const std::string path_;
  GarbageCollector collector_;
  SettledClock expiry_clock_;
};

}  // namespace sixfold::storage::backup
