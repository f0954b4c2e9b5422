// The continuous backup of one volume. It creates the parts and drives them from one timer:
//
//   VolumeSource  reads log and rows from the storage daemons
//   LogUploader   stores the log, and the head that advertises the restorable period
//   RowExporter   stores the rows from time to time, so that older log can expire
//   Retention     shortens the period and deletes unneeded objects
//
// The log has a background worker of its own, so that a long export does not delay it. Everything
// else runs on the thread of the event loop. The backup may be destroyed or crash at any time.
#pragma once

#include <memory>
#include <vector>

#include "core/base/runtime/task_loop.h"
#include "storage/backup/upload/log_uploader.h"
#include "storage/backup/upload/retention.h"
#include "storage/backup/upload/row_exporter.h"

namespace sixfold::storage::backup {

/// The fields are described in docs/internals/formats/backup-jobs.md.
struct BackupStatus {
  std::vector<Head> timelines;  // Those that are restorable, oldest first.
  uint64_t stored_bytes = 0;
  Lsn uploaded_lsn;
  bool exporting = false;
  bool shortened = false;
  int64_t gap_us = 0;
  int64_t confirmed_us = 0;
  uint64_t uploader = 0;   // The ID in the head that this process has stored, or 0.
  bool stands_by = false;  // If true, `timelines` were written by another process.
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

  /// Calls `done` once the stored log holds every commit that was acknowledged before this call.
  void Flush(std::function<void()> done);

 private:
  /// Schedules the next tick, which is later if there is nothing to do until the next upload.
  void ScheduleTick();
  void Tick();
  bool ExportWaitsForLog() const;
  /// Returns true if the export cannot finish within the space limit, but a new timeline could.
  /// To find that out, it may make the export only measure its size.
  bool MustStartOver(const RetentionResult& result);
  bool IsExportDue(const Head& head) const;
  void TickExport(const Head& head);
  void TickDamageCheck(const Head& head);
  void TickRetention();
  void OnRetention(const std::optional<Head>& head, RetentionResult result);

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

  /// The schedule of the retention passes, and the outcome of the last one.
  struct RetentionState {
    bool running = false;
    std::optional<uint64_t> finished_ms;
    /// The current timeline and its last manifest when the pass began.
    std::pair<TimelineId, ManifestName> examined;
    uint64_t used_bytes = 0;     // SpaceLimitedStore::used_bytes() before the pass.
    uint64_t written_bytes = 0;  // SpaceLimitedStore::written_bytes() after the pass.
    int64_t shortened_us = 0;    // The last time at which a pass gave up restorable times.
    RetentionResult result;
    Status error;
  } pass_;

  struct DamageState {
    uint64_t next_check_ms = 0;
    bool suspected = false;  // True if the next retention pass should start at once.
    TimelineId timeline;     // The timeline to which `error` refers.
    Status error;            // It is cleared when a later timeline is restorable.
  } damage_;

  uint64_t flush_ns_ = 0;
  std::function<void()> flushed_;
  JobQueue jobs_;
  TaskLoop::Timer tick_;
};

}  // namespace sixfold::storage::backup
