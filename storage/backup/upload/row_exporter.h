// Performs one export: it stores the rows of the volume as chunks, and then their manifest.
//
// For each key range, a storage daemon first hashes the rows in both of its copies. If the range is
// unchanged since the previous export, its chunk is reused. Otherwise the rows are fetched, checked
// against that hash, and uploaded. If the unchanged range's chunk is damaged, the upload replaces
// it, which also repairs the earlier exports. Each range is read at the LSN of the daemon's last
// checkpoint, so no read transaction lasts longer than one chunk. If the volume is spread over
// several storage nodes, they are asked in turn until one holds the start of the range.
//
// Invariants:
// 1. Every chunk's LSN is at least the timeline's `complete_from` and the previous manifest's LSN,
//    so the retained log is enough to bring it up to date.
// 2. The manifest is stored last, once the stored log has reached the highest LSN of any chunk.
//
// A failed step is repeated. Must be used only on the thread of the event loop.
#pragma once

#include <optional>

#include "core/base/random.h"
#include "storage/backup/format/backup_objects.h"
#include "storage/backup/format/object_codec.h"
#include "storage/backup/source/volume_source.h"
#include "storage/backup/upload/backup_options.h"
#include "storage/backup/upload/job_queue.h"
#include "storage/backup/upload/writer_clock.h"

namespace sixfold::storage::backup {

class RowExporter {
 public:
  struct Dependencies {
    const Clock& clock;
    const WriterClock& writer_clock;
    Random& random;
    const BackupOptions& options;
    VolumeSource& source;
    ObjectStore& store;  // Must outlive the worker.
    BackgroundWorker& worker;
  };

  /// Starts an export in the timeline of `head`. A throttled export pauses after each chunk for as
  /// long as the chunk took, and four times as long while clients are writing. It also keeps within
  /// the DiskBudget of the daemons. Tables may grow faster than that, so the throttling ends when
  /// the next export would be due.
  RowExporter(const Dependencies& dependencies, const Head& head, bool throttled);

  /// Starts the next step if one is due. `head` is the timeline's stored head.
  void Tick(const Head& head);

  const TimelineId& timeline() const { return start_.timeline; }
  /// Returns the name of the manifest once the export has finished.
  const std::optional<ManifestName>& result() const { return result_; }
  /// Returns the reason why the last step failed, or OK.
  const Status& error() const { return error_; }
  /// Returns true once all chunks are stored. The export then waits for the log to reach them.
  bool covers_all_keys() const {
    return !manifest_.chunks.empty() && manifest_.chunks.back().end.empty();
  }
  /// Returns true if the log of `head` has reached all chunks. There must be one.
  bool IsReachedBy(const Head& head) const {
    return !head.last_log.empty() && head.last_log.to >= highest_lsn();
  }

  /// Stops storing chunks, but goes on to determine stored_bytes(). The export cannot finish until
  /// ResumeStoring() is called.
  void MeasureOnly();
  void ResumeStoring() { resumes_ = measures_only(); }
  bool measures_only() const { return before_measuring_.has_value(); }
  /// Returns the part of stored_bytes() that was only measured.
  uint64_t measured_bytes() const { return measured_bytes_; }
  /// Returns an upper bound of the space that the chunks so far take in a store of their own.
  uint64_t stored_bytes() const { return stored_bytes_; }
  /// These two functions return the LSNs of the oldest and the newest chunk. There must be one.
  Lsn lowest_lsn() const { return manifest_.LowestLsn(); }
  Lsn highest_lsn() const { return manifest_.HighestLsn(); }
  /// Returns the time since the last step began.
  uint64_t idle_ms() const { return with_.clock.MonotonicMillis() - step_started_ms_; }

 private:
  void LoadPrevious();
  /// Returns the range to export next. It follows the previous export's boundaries.
  Compare NextRange() const;
  void HashNextRange();
  void OnHashed(size_t daemon, const Compare& range, const CompareReply& reply);
  /// Stores the rows under a new name, unless `chunk` names a damaged object.
  void StoreChunk(ExportManifest::Chunk chunk, std::string rows);
  void AddChunk(ExportManifest::Chunk chunk);
  void StoreManifest(const Head& head);
  void Fail(const Status& error);
  void OnDaemonRefused(const Status& reason);
  void RetryLater();
  void UpdateNodes();

  bool IsThrottled() const { return with_.clock.MonotonicMillis() < throttled_until_ms_; }

  const Dependencies with_;
  const Head start_;
  const uint64_t throttled_until_ms_;
  uint64_t pause_factor_ = 1;
  /// The previous export. A chunk whose object is lost has no LSN, and is not reused.
  std::optional<ExportManifest> previous_;
  ExportManifest manifest_;
  bool busy_ = false;
  uint64_t step_started_ms_ = 0;
  uint64_t next_step_ms_ = 0;
  /// The number of chunks and their stored_bytes() when MeasureOnly() was called.
  std::optional<std::pair<size_t, uint64_t>> before_measuring_;
  bool resumes_ = false;  // True if the next step must return to that state.
  uint64_t stored_bytes_ = 0;
  uint64_t measured_bytes_ = 0;
  size_t failures_ = 0;     // Consecutive failures. Each one moves on to another daemon.
  size_t last_daemon_ = 0;  // The daemon that provided the last range of a spread volume.
  size_t nodes_asked_ = 0;  // The daemons that have refused the next range in this round.
  Status error_;
  std::optional<ManifestName> result_;
  JobQueue jobs_;
};

}  // namespace sixfold::storage::backup
