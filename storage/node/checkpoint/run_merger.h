// Merges the sorted runs of an AZ's base stores between checkpoints, one slice for each copy at a
// time (storage/copy/runs/README.md).
//
// - Merges that make room for the next checkpoint are spread over the time until it begins.
// - Checkpoints and maintenance wait for an overdue merge, until a checkpoint is overdue too.
// - All other runs are merged at a low rate, so that a light load leaves none, and at once if the
//   volume is idle. They stay while the copy shares its files with a clone or a parent, because
//   merging would end the sharing.
// - Nothing is merged on a disk that is low on space, because checkpoints need what is left.
//
// Must be used only on the home thread. The slices run on the checkpoint thread.
#pragma once

#include <array>

#include "storage/node/checkpoint/checkpointer.h"

namespace sixfold::storage {

class RunMerger {
 public:
  /// The references must outlive this object.
  RunMerger(const Clock& clock, Checkpointer& checkpointer,
            const std::vector<std::unique_ptr<CopySlot>>& slots, const RunOptions& options)
      : clock_(clock),
        checkpointer_(checkpointer),
        slots_(slots),
        optional_bytes_per_s_(options.optional_bytes_per_s) {}

  /// Starts the next slices, if any are due and the checkpoint thread is free.
  void Tick();

 private:
  struct CopySlice {
    CopySlot* slot;
    PlannedMerge merge;
    CheckpointFloors floors;
    StatusOr<MergeSlice> result = MergeSlice();
  };

  struct CopyPace {
    uint64_t next_optional_us = 0;
    std::set<size_t> blocked;  // The groups that had a long reader or no space.
    uint64_t retry_us = 0;     // The time at which they are tried again.
  };

  uint64_t NowUs() const { return clock_.MonotonicNanos() / 1'000; }
  bool MayStart(const CopySlot& slot, PlannedMerge::Urgency urgency) const;
  void Finish(const std::vector<CopySlice>& slices, uint64_t began_us);

  const Clock& clock_;
  Checkpointer& checkpointer_;
  const std::vector<std::unique_ptr<CopySlot>>& slots_;
  const uint64_t optional_bytes_per_s_;
  uint64_t paused_until_us_ = 0;
  std::array<CopyPace, 2> copies_;
};

}  // namespace sixfold::storage
