// Writes one checkpoint to the base store of one copy. The home thread fills in the input, the
// checkpoint thread calls Run(), and the home thread then reads the results.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "storage/node/checkpoint/checkpoint_pacer.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/recent/recent_layer.h"

namespace sixfold::storage {

/// The versions of the recent layer with from < LSN <= to. Opening them reads and verifies them
/// all, so copies that need the same range share one object. Thread-safe.
class SharedRecentBatch {
 public:
  SharedRecentBatch(RecentLayer& recent, Lsn from, Lsn to)
      : recent_(recent), from_(from), to_(to) {}

  Lsn from() const { return from_; }
  /// Returns the result of CheckpointBatchFromRecent(), which only the first call computes.
  StatusOr<CheckpointBatch*> Open();

 private:
  RecentLayer& recent_;
  const Lsn from_;
  const Lsn to_;
  std::once_flag opened_;
  StatusOr<std::unique_ptr<CheckpointBatch>> batch_;
};

struct CopyCheckpoint {
  CopySlot* slot = nullptr;
  Lsn to;
  /// The source of the versions, or null if the recent layer does not reach back to the base store.
  std::shared_ptr<SharedRecentBatch> range;
  std::vector<DroppedPrefix> dropped;
  std::vector<GroupChange> group_changes;
  std::string log;  // The batches to apply if `range` is null.

  Status status;
  bool base_failed = false;  // The base store returned the error, and its disk is not full.
  size_t rows_lost = 0;

  /// Writes the checkpoint as part number `part` of `pacer`, and stores the results. Must run as a
  /// job of `worker`.
  void Run(const CheckpointFloors& floors, CheckpointPacer& pacer, size_t part,
           BackgroundWorker& worker);

 private:
  Status WriteFromRecent(const CheckpointFloors& floors, CheckpointPacer& pacer, size_t part,
                         BackgroundWorker& worker);
  Status WriteFromLog(const CheckpointFloors& floors, BackgroundWorker& worker);
  Status Write(CheckpointBatch& batch, const CheckpointFloors& floors, BackgroundWorker& worker);
};

}  // namespace sixfold::storage
