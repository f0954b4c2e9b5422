// Reads all objects of a volume's backup from time to time, at a limited rate, so that damage is
// found while the volume can still replace what is lost. It marks the objects that fail their
// checksums (timeline_index.h). Retention draws the conclusions.
//
// Must be used only on the thread of the event loop.
#pragma once

#include <optional>
#include <vector>

#include "core/base/clock.h"
#include "core/base/random.h"
#include "storage/backup/format/object_codec.h"
#include "storage/backup/format/object_names.h"
#include "storage/backup/upload/backup_options.h"
#include "storage/backup/upload/job_queue.h"

namespace sixfold::storage::backup {

class BackupScrubber {
 public:
  /// The references must outlive the scrubber, and `store` must also outlive the worker.
  BackupScrubber(const Clock& clock, Random& random, const BackupOptions& options,
                 ObjectStore& store, BackgroundWorker& worker);

  /// Starts the next step if one is due. A failed step is repeated.
  void Tick(const Uuid& volume);

  /// Returns true if it has met a damaged object since the last call.
  bool TakeFoundDamage() { return std::exchange(found_damage_, false); }
  /// Returns the time at which all objects had last been read, or 0.
  int64_t finished_us() const { return finished_us_; }
  /// Returns DataLoss if a snapshot of the volume could not be restored at that time.
  const Status& snapshot_damage() const { return snapshot_damage_; }

 private:
  void ListObjects(const Uuid& volume);
  void ReadObjects();
  void CheckSnapshots(const Uuid& volume);
  void ContinueAfter(uint64_t delay_ms);

  const Clock& clock_;
  Random& random_;
  const BackupOptions& options_;
  ObjectStore& store_;
  /// The objects that the current pass has yet to read. It is absent between two passes.
  std::optional<std::vector<cloud::ObjectInfo>> unread_;
  uint64_t next_step_ms_ = 0;  // It is UINT64_MAX during a step.
  int64_t finished_us_;
  bool found_damage_ = false;
  Status snapshot_damage_;
  JobQueue jobs_;
};

}  // namespace sixfold::storage::backup
