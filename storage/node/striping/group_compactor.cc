#include "storage/node/striping/group_compactor.h"

#include "core/base/log.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kCompactionSurveyMs = 5'000;
// A volume that is idle only briefly would otherwise begin the same rewrite again and again.
constexpr uint64_t kCompactionRetryMs = 600'000;
constexpr uint64_t kWastedShareMin = 10;
// The free space needed, relative to the group's size. Three AZs may share a disk.
constexpr uint64_t kCompactionSpaceFactor = 6;

/// Begins a rewrite if it is worthwhile and possible. Returns the expected saving in bytes, or 0.
StatusOr<uint64_t> BeginCompaction(BaseStore& base, size_t index, uint64_t min_saving_bytes) {
  ASSIGN_OR_RETURN(const auto group, base.OpenGroup(index));
  ASSIGN_OR_RETURN(const size_t used, group->Bytes());
  ASSIGN_OR_RETURN(const uint64_t wasted, group->EstimateWastedBytes());
  if (wasted < std::max<uint64_t>(min_saving_bytes, used / kWastedShareMin)) return 0;
  ASSIGN_OR_RETURN(const bool begun, base.BeginRewrite(index, kCompactionSpaceFactor));
  return begun ? wasted : 0;
}

}  // namespace

void GroupCompactor::Tick() {
  if (serving_.checkpoint_thread().busy()) return;
  if (rewrite_.has_value()) return WatchRewrite();
  if (!serving_.checkpointer().idle() || clock_.MonotonicMillis() < next_ms_) return;
  // A group is examined once, so the rows that are about to be removed must be gone by then.
  if (serving_.checkpointer().may_trim_base_stores()) return;
  for (const auto& slot : copies_.slots()) {
    if (const auto index = NextGroup(*slot)) return Examine(*slot, *index);
  }
  next_ms_ = clock_.MonotonicMillis() + kCompactionSurveyMs;
}

void GroupCompactor::WatchRewrite() {
  CopySlot& slot = *rewrite_->slot;
  if (!slot.serves() || !slot.base->moving()) return rewrite_.reset();
  if (serving_.checkpointer().idle() && !slot.space.low()) return;
  SIM_MARK("a compaction is abandoned");
  examined_[slot.number].erase(rewrite_->group);
  rewrite_.reset();
  next_ms_ = clock_.MonotonicMillis() + kCompactionRetryMs;
  serving_.checkpoint_thread().RunExclusive([base = slot.base.get()] { base->AbortMove(); }, [] {});
}

std::optional<size_t> GroupCompactor::NextGroup(const CopySlot& slot) {
  if (!slot.serves() || slot.space.low() || slot.base->moving() || slot.base->has_pending_splits())
    return std::nullopt;
  const Manifest manifest = slot.base->manifest();
  for (size_t i = 0; i < manifest.groups.size(); ++i) {
    const GroupEntry& group = manifest.groups[i];
    // LayerMonitor and BaseGroup::ReleaseFreeSpace() deal with groups that have frozen layers or
    // are nearly empty.
    if (group.may_need_flattening() || group.bytes < min_saving_bytes_) continue;
    if (group.runs.count > 0) continue;  // Its waste is known only after they have been merged.
    Lsn& examined = examined_[slot.number][manifest.map.group(i).id];
    if (std::exchange(examined, group.written) != group.written) return i;
  }
  return std::nullopt;
}

void GroupCompactor::Examine(CopySlot& slot, size_t index) {
  const auto saving = std::make_shared<StatusOr<uint64_t>>(0);
  serving_.checkpoint_thread().RunExclusive(
      [saving, base = slot.base.get(), index, min_bytes = min_saving_bytes_] {
        *saving = BeginCompaction(*base, index, min_bytes);
      },
      [this, saving, &slot, group = slot.base->map().group(index).id] {
        if (!saving->ok()) {
          return log::Warning("copy {}: cannot compact protection group {}: {}", slot.id(), group,
                              MessageOf(saving->status()));
        }
        if (**saving == 0) return;
        SIM_MARK("a group is compacted");
        log::Info("copy {}: rewriting protection group {} to free about {} MiB", slot.id(), group,
                  **saving >> 20);
        rewrite_ = Rewrite{&slot, group};
      });
}

}  // namespace sixfold::storage
