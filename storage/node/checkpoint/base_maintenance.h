// Maintains the base stores of an AZ between checkpoints, in steps. It splits and merges groups,
// and removes the rows of dropped tables and the versions that nothing needs any longer.
//
// Each checkpoint grants a budget of twice its size, which is enough to copy and then remove as
// much data as continuous writing adds. The next checkpoint waits until the budget is spent or no
// group is being split. Once the recent layer is full, the writer waits too.
//
// Must be used only on the home thread. The steps run on the checkpoint thread.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "core/base/clock.h"
#include "storage/node/checkpoint/checkpoint_thread.h"
#include "storage/node/checkpoint/write_results.h"

namespace sixfold::storage {

class BaseMaintenance {
 public:
  struct Hooks {
    std::function<CheckpointFloors(Lsn target)> prepare_floors;  // See Checkpointer.
    std::function<void(const CopySlot&)> on_groups_changed;
  };

  /// The references must outlive this object.
  BaseMaintenance(const Clock& clock, CheckpointThread& thread, WriteResults& results,
                  const std::vector<std::unique_ptr<CopySlot>>& slots, Hooks hooks)
      : clock_(clock),
        thread_(thread),
        results_(results),
        slots_(slots),
        hooks_(std::move(hooks)) {}

  void OnCheckpointStarted() { may_trim_ = true; }
  /// `log_bytes` is the most by which the checkpoint has advanced a base store.
  void OnCheckpointFinished(uint64_t log_bytes);
  /// Starts a step, if there is anything to do. Requires that the thread is free.
  void StartStep(bool checkpoint_waits);

  /// Returns true while a checkpoint that is due should wait for further steps.
  bool has_budget() const { return budget_bytes_ > 0; }
  /// Returns true from the start of a checkpoint until the dropped rows and the old versions that
  /// can be removed are gone.
  bool may_trim() const { return may_trim_; }

 private:
  // These two return false if there is nothing to do.
  bool StartTrimStep();
  bool StartSplitStep(bool checkpoint_waits);
  void FinishSplitStep(CopySlot& slot, const StatusOr<size_t>& bytes);
  void Charge(uint64_t bytes) { budget_bytes_ -= std::min(budget_bytes_, bytes); }

  const Clock& clock_;
  CheckpointThread& thread_;
  WriteResults& results_;
  const std::vector<std::unique_ptr<CopySlot>>& slots_;
  const Hooks hooks_;
  uint64_t budget_bytes_ = 0;  // What may still be copied or removed before the next checkpoint.
  bool trims_first_ = false;   // The two kinds of steps alternate.
  bool may_trim_ = true;
};

}  // namespace sixfold::storage
