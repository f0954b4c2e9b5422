// Applies the result of a write to a base store, by a checkpoint, a merge or maintenance, to the
// state of its copy.
//
// Must be used only on the home thread.
#pragma once

#include "core/base/clock.h"
#include "storage/node/checkpoint/checkpoint_errors.h"
#include "storage/node/disk/copy_slot.h"

namespace sixfold::storage {

class WriteResults {
 public:
  /// `clock` must outlive this object.
  explicit WriteResults(const Clock& clock) : clock_(clock) {}

  /// Records a write that has replaced `rows_lost` corrupt rows. An error takes the copy offline,
  /// unless its disk is full.
  void Record(CopySlot& slot, const Status& status, size_t rows_lost);
  /// Logs the result of a write that will be retried if it has failed, and shows it in the status.
  void Report(CopySlot& slot, const Status& status);

 private:
  const Clock& clock_;
  CheckpointErrors errors_;
};

}  // namespace sixfold::storage
