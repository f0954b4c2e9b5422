// The continuous backup of one volume. It creates the parts and drives them from one timer:
//
//   VolumeSource    reads log and rows from the storage daemons
//   LogUploader     stores the log, and the head that advertises the restorable period
//   RowExporter     stores the rows from time to time, so that older log can expire
//   Retention       shortens the periods and deletes unneeded objects
//   BackupScrubber  reads the stored objects in order to find damage
//
// The log has a background worker of its own, so that a long export does not delay it. Everything
// else runs on the thread of the event loop. The backup may be destroyed or crash at any time.
#pragma once

#include <memory>
#include <set>
#include <vector>

#include "core/base/runtime/task_loop.h"
#include "storage/backup/upload/backup_scrubber.h"
#include "storage/backup/upload/log_uploader.h"
#include "storage/backup/upload/retention.h"
#include "storage/backup/upload/row_exporter.h"

namespace sixfold::storage::backup {

/// The fields are described in docs/internals/formats/backup-jobs.md.
struct BackupStatus {
  std::vector<Period> intervals;
  uint64_t stored_bytes = 0;
  Lsn uploaded_lsn;
  bool exporting = false;
  bool exceeds_share = false;
  bool low_on_space = false;
  bool shortened = false;
  bool lost_old_point = false;
  int64_t scrubbed_us = 0;
  Status damage;
  int64_t gap_us = 0;
  int64_t confirmed_us = 0;
  int64_t repeats_us = 0;
  int64_t skew_us = 0;
  uint64_t uploader = 0;   // The ID in the head that this process has stored, or 0.
  bool stands_by = false;  // If true, `intervals` were written by another process.
  bool displaced = false;  // True if that process has been seen writing.
  Status error;
};

class ContinuousBackup {
 public:
  /// These must outlive the backup.
  struct Dependencies {
    TaskLoop& loop;
    Network& network;
    const Clock& clock;
    Random& random;
    ObjectStore& store;
    std::function<std::unique_ptr<BackgroundWorker>()> make_worker;
  };

  /// Starts the backup. It never fails: errors appear in status(), and the work is retried.
  ContinuousBackup(const Dependencies& dependencies, BackupOptions options);

  BackupStatus status() const;
  /// Returns the head that this process maintains, or null.
  const Head* head() const { return uploader_.head(); }
  /// Returns the objects that await deletion, for BackupOptions::pending_deletions.
  const PendingDeletions& pending_deletions() const;

  /// Calls `done` once the stored log holds every commit that was acknowledged before this call.
  void Flush(std::function<void()> done);

 private:
  /// Schedules the next tick, which is later if there is nothing to do until the next upload.
  void ScheduleTick();
  void Tick();
  bool ExportWaitsForLog() const;
  LogLimit CurrentLogLimit() const;
  /// Returns the size of the location with only a timeline that starts with the measured export.
  uint64_t NewTimelineBytes() const;
  /// Returns true if that timeline would fit beside `other_bytes`.
  bool MeasuredExportFits(uint64_t other_bytes = 0) const;
  /// Returns true if the export cannot finish within the space limit, but could if more history
  /// were given up. To find that out, it may make the export only measure its size.
  bool ExportNeedsMoreSpace(const RetentionResult& result);
  /// Starts a new timeline, unless the old point must go in any case and that alone is enough.
  void Escalate(const Head& head, const RetentionResult& result);
  bool IsExportDue(const Head& head) const;
  void TickExport(const Head& head);
  void TickDamageCheck(const Head& head);
  void TickRetention();
  void OnRetention(const std::optional<Head>& head, RetentionResult result);
  /// Sets the members of `status` that describe the restorable times.
  void DescribeTimes(const std::vector<Head>& heads, BackupStatus* status) const;
  /// Sets the members of `status` that describe the history which a lack of space has cost.
  void DescribeReleases(const std::vector<Head>& heads, BackupStatus* status) const;

  const Dependencies with_;
  const BackupOptions options_;
  SpaceLimitedStore store_;
  std::unique_ptr<Retention> retention_;  // Created once the volume is known.
  // The workers' jobs use the members above.
  const std::unique_ptr<BackgroundWorker> log_worker_;
  const std::unique_ptr<BackgroundWorker> bulk_worker_;
  VolumeSource source_;
  LogUploader uploader_;
  std::unique_ptr<RowExporter> exporter_;
  BackupScrubber scrubber_;

  /// The schedule of the retention passes, and the outcome of the last one.
  struct RetentionState {
    bool running = false;
    std::optional<uint64_t> finished_ms;
    /// The current timeline and its last manifest when the pass began.
    std::pair<TimelineId, ManifestName> examined;
    int64_t reached_us = 0;      // WriterClock::ReachedUs() when the pass began.
    uint64_t used_bytes = 0;     // SpaceLimitedStore::used_bytes() before the pass.
    uint64_t written_bytes = 0;  // SpaceLimitedStore::written_bytes() after the pass.
    RetentionResult result;
    Status error;
  } pass_;

  /// The export that last lacked space.
  struct ShortageState {
    /// It lasts until an export has finished, or until the measured one would no longer fit.
    Shortage level = Shortage::kOrdinary;
    uint64_t bytes = 0;  // The size of the location with only that export.
    Lsn lsn;             // The LSN of its oldest chunk.
  } shortage_;

  struct DamageState {
    uint64_t next_check_ms = 0;
    std::set<std::string> signs;  // The result of ListSignsOfDamage() at the last check.
    bool suspected = false;       // True if the next retention pass should start at once.
    TimelineId timeline;          // The timeline to which `error` refers.
    Status error;                 // It is cleared when a later timeline is restorable.
  } damage_;

  uint64_t flush_ns_ = 0;
  std::function<void()> flushed_;
  JobQueue jobs_;
  TaskLoop::Timer tick_;
};

}  // namespace sixfold::storage::backup
