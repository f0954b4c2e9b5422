// Decides how much of a volume's backup to keep, deletes the rest, and records in the heads which
// times are lost to damage.
//
// Normally the backup reaches back for the retention period. When less than a tenth of the space
// that it can get is left, a pass thins out the history (history_thinner.h). It asks for a new
// export while there is still room for one, because only the log before an export can be released.
//
// Run() blocks. One thread at a time.
#pragma once

#include <vector>

#include "storage/backup/catalog/garbage_collector.h"
#include "storage/backup/upload/backup_options.h"
#include "storage/backup/upload/history_thinner.h"
#include "storage/backup/upload/space_limited_store.h"

namespace sixfold::storage::backup {

/// Returns true if exports of this size leave enough of the limit for the log.
inline bool FitsWithLog(uint64_t bytes, uint64_t limit_bytes) {
  return bytes <= limit_bytes / 10 * 6;
}

/// Says what a pass may give up beyond the ordinary history, because an export would then fit.
enum class Shortage {
  kOrdinary,
  kOldPoint,    // The old point (history_thinner.h), unless it fits beside a new timeline.
  kLastExport,  // Also the last export of a timeline that has ended, although it has no successor.
};

struct RetentionRequest {
  std::optional<Head> current;  // The stored head of the timeline that is being written.
  std::optional<Head> claim;    // LogUploader::Claim(). Without it, no head is changed.
  Shortage shortage = Shortage::kOrdinary;
  int64_t now_us = 0;  // A commit time that has certainly been reached.
  /// The size that the location would have with only a new timeline. It is known in a shortage.
  uint64_t new_timeline_bytes = 0;
};

struct RetentionResult {
  /// The head of the current timeline with its new earliest time and gaps, which is not stored yet.
  std::optional<Head> current;
  std::vector<Head> earlier_timelines;  // Oldest first.
  uint64_t volume_bytes = 0;            // The stored size of the volume's objects.
  uint64_t export_bytes = 0;            // The uncompressed size of the last export.
  uint64_t pinned_bytes = 0;  // The size of the location without the volume's continuous backup.
  uint64_t releasable_bytes = 0;  // The history that could go. It is 0 while space is ample.
  bool frees_space = false;       // True if a later pass will delete objects.
  bool wants_export = false;      // True if an export is needed in order to free space.
  Status timeline_damage;         // DataLoss if the current timeline must be replaced by a new one.
  Status export_damage;           // DataLoss if its last export must be repaired or replaced.
  Status period_damage;           // DataLoss if some retained times cannot be restored.
  PendingDeletions pending_deletions;
};

class Retention {
 public:
  /// The references must outlive this object.
  Retention(const Clock& clock, const BackupOptions& options, SpaceLimitedStore& store,
            const Uuid& volume)
      : clock_(clock),
        options_(options),
        store_(store),
        path_(VolumePath(options.cluster_id, volume)),
        collector_(store, clock, path_, options.pending_deletions) {}

  /// Runs one pass.
  StatusOr<RetentionResult> Run(const RetentionRequest& request);

 private:
  using Timelines = std::vector<HistoryThinner::Timeline>;

  Status MeasureLocation();
  /// Deletes the heads that have expired, and returns the others that precede the current one.
  StatusOr<std::vector<Head>> ExpireTimelines(const RetentionRequest& request, int64_t cutoff_us);
  StatusOr<CollectionResult> Collect(RetentionResult* result);
  /// Checks the latest state of the current timeline, and decides which of its exports must stay.
  Status ExamineCurrent(HistoryThinner::Timeline& timeline, RetentionResult* result);
  Status ReleaseSpace(const RetentionRequest& request, const CollectionResult& collected,
                      Timelines* timelines, RetentionResult* result);
  /// Updates the gaps that damage causes, and stores the heads of ended timelines that differ.
  Status RecordGaps(const Head& claim, Timelines& timelines, RetentionResult* result);

  const Clock& clock_;
  const BackupOptions& options_;
  SpaceLimitedStore& store_;
  const std::string path_;
  GarbageCollector collector_;
};

}  // namespace sixfold::storage::backup
