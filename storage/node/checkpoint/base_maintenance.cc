#include "storage/node/checkpoint/base_maintenance.h"

#include "core/base/log.h"
#include "core/base/runtime/worker_thread.h"

namespace sixfold::storage {
namespace {

constexpr size_t kMaintenanceStepBytes = 32 << 20;    // What one step copies or removes.
constexpr size_t kMinMaintenanceStepBytes = 1 << 20;  // The least that a step is charged.
constexpr uint64_t kMaintenanceBudgetFactor = 2;

/// Runs one step of the splits and merges of a base store. Returns the bytes copied and removed.
StatusOr<size_t> RunSplitStep(BaseStore& base) {
  size_t bytes = 0;
  do {
    ASSIGN_OR_RETURN(const size_t more, base.SplitStep(kMaintenanceStepBytes - bytes));
    bytes += more;
  } while (bytes < kMaintenanceStepBytes && !base.has_new_map() && base.can_advance_split());
  return bytes;
}

}  // namespace

void BaseMaintenance::OnCheckpointFinished(uint64_t log_bytes) {
  budget_bytes_ = kMaintenanceBudgetFactor * log_bytes;
}

void BaseMaintenance::StartStep(bool checkpoint_waits) {
  trims_first_ = !trims_first_;
  const bool started = trims_first_ ? StartTrimStep() || StartSplitStep(checkpoint_waits)
                                    : StartSplitStep(checkpoint_waits) || StartTrimStep();
  if (!started) budget_bytes_ = 0;
}

bool BaseMaintenance::StartTrimStep() {
  may_trim_ = true;
  for (const auto& slot : slots_) {
    if (!slot->serves() || !slot->base->HasUntrimmed({})) continue;
    if (clock_.MonotonicMillis() < slot->space.retry_at_ms) continue;
    const CheckpointFloors floors = hooks_.prepare_floors(slot->base->applied_lsn());
    if (!slot->base->HasUntrimmed(floors)) continue;  // A snapshot still needs the rows.
    auto status = std::make_shared<Status>();
    thread_.RunExclusive(
        [base = slot->base.get(), floors, status, worker = &thread_.worker()] {
          *status = base->TrimMore(floors, *worker);
        },
        [this, slot = slot.get(), status] {
          if (slot->serves()) results_.Report(*slot, *status);
          Charge(kMaintenanceStepBytes);
        });
    return true;
  }
  may_trim_ = false;
  return false;
}

bool BaseMaintenance::StartSplitStep(bool checkpoint_waits) {
  struct Turn {
    CopySlot* slot;
    StatusOr<size_t> bytes = 0;
  };
  auto turns = std::make_shared<std::vector<Turn>>();
  bool splitting = false;
  for (const auto& slot : slots_) {
    if (!slot->serves() || clock_.MonotonicMillis() < slot->space.retry_at_ms) continue;
    splitting |= slot->base->can_advance_split();
    if (slot->base->can_advance_split() || slot->base->has_reclaimable_space())
      turns->push_back({slot.get()});
  }
  if (!splitting) budget_bytes_ = 0;  // Freeing space must not delay a checkpoint.
  if (turns->empty()) return false;
  thread_.RunExclusive(
      [turns, checkpoint_waits, worker = &thread_.worker()] {
        const NormalIoPriorityScope in_turn(checkpoint_waits);
        worker->RunParts(turns->size(), [&](size_t i) {
          (*turns)[i].bytes = RunSplitStep(*(*turns)[i].slot->base);
        });
      },
      [this, turns] {
        size_t max_bytes = kMinMaintenanceStepBytes;
        for (const Turn& turn : *turns) {
          FinishSplitStep(*turn.slot, turn.bytes);
          max_bytes = std::max(max_bytes, turn.bytes.value_or(kMaintenanceStepBytes));
        }
        Charge(max_bytes);
      });
  return true;
}

void BaseMaintenance::FinishSplitStep(CopySlot& slot, const StatusOr<size_t>& bytes) {
  if (!slot.serves()) return;  // The copy went offline during the step.
  results_.Report(slot, bytes.status());
  if (!slot.base->has_new_map()) return;
  results_.Report(slot, slot.base->InstallMap());
  log::Info("copy {}: finished a split or merge; its base store now has {} protection groups",
            slot.id(), slot.base->map().size());
  hooks_.on_groups_changed(slot);
}

}  // namespace sixfold::storage
