#include "storage/node/striping/disk_balancer.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kWatchMountsMs = 500;
constexpr uint64_t kReplanMovesMs = 5'000;  // The delay after an error or when nothing has to move.
constexpr uint64_t kMoveStepsPerSecond = 8;
constexpr uint64_t kMoveStepBytesMax = 32 << 20;

}  // namespace

void DiskBalancer::Tick() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (now_ms >= next_watch_ms_) {
    next_watch_ms_ = now_ms + kWatchMountsMs;
    copies_.data_mounts().Refresh();
    for (const auto& slot : copies_.slots()) WatchMounts(*slot);
  }
  if (serving_.checkpoint_thread().busy()) return;
  const auto rebuilding = [](const auto& slot) { return slot->online() && slot->rebuilding; };
  if (now_ms < next_step_ms_ || std::ranges::any_of(copies_.slots(), rebuilding)) return;
  for (const uint32_t number : {1 - last_slot_, last_slot_}) {
    CopySlot& slot = *copies_.slots()[number];
    if (IsDue(slot, now_ms)) return StartStep(slot);
  }
}

void DiskBalancer::OnMountsChanged() {
  ++mount_changes_;
  for (const auto& slot : copies_.slots()) {
    WatchMounts(*slot);
    moves_[slot->number].settled = false;
    moves_[slot->number].next_ms = 0;
  }
}

void DiskBalancer::WatchMounts(CopySlot& slot) {
  if (!slot.serves()) return;
  std::vector<DataMount> mounts = copies_.BaseOptionsOf(slot).mounts;
  slot.space.data_available_bytes = UINT64_MAX;
  for (const auto& [label, used] : slot.base->totals().usage) {
    const auto mount = std::ranges::find(mounts, label, &DataMount::label);
    if (mount == mounts.end()) {
      SIM_MARK("a data mount disappears");
      return slot.host->Fail(slot.base->manifest().ResolveMounts(mounts));
    }
    if (label == kHomeMount) continue;
    slot.space.data_available_bytes =
        std::min(slot.space.data_available_bytes, mount->available_bytes);
  }
  slot.base->SetMounts(std::move(mounts));
}

bool DiskBalancer::IsDue(const CopySlot& slot, uint64_t now_ms) {
  if (!slot.serves()) return false;
  if (slot.base->moving()) return true;
  Moves& moves = moves_[slot.number];
  if (copies_.data_mounts().mounts().empty()) moves.settled = true;
  return !copies_.data_mounts().mounts().empty() && now_ms >= moves.next_ms;
}

void DiskBalancer::StartStep(CopySlot& slot) {
  last_slot_ = slot.number;
  const size_t bytes =
      std::clamp<uint64_t>(move_bytes_per_s_ / kMoveStepsPerSecond, 1, kMoveStepBytesMax);
  auto step = std::make_shared<StatusOr<MoveStep>>(MoveStep());
  serving_.checkpoint_thread().RunExclusive(
      [base = slot.base.get(), bytes, step] { *step = base->AdvanceMove(bytes); },
      [this, &slot, step, started_ms = clock_.MonotonicMillis(), changes = mount_changes_] {
        // A verdict on mounts that have changed since is of no use.
        const bool outdated = changes != mount_changes_ && step->ok() && (*step)->idle;
        if (slot.serves() && !outdated) FinishStep(slot, *step, started_ms);
      });
}

void DiskBalancer::FinishStep(CopySlot& slot, const StatusOr<MoveStep>& step, uint64_t started_ms) {
  Moves& moves = moves_[slot.number];
  const std::string error(MessageOf(step.status()));
  if (!step.ok() && error != moves.error)
    log::Warning("copy {}: cannot move a protection group: {}; retrying", slot.id(), error);
  moves.error = error;
  moves.settled = step.ok() && step->idle;
  if (!step.ok() || step->idle) moves.next_ms = clock_.MonotonicMillis() + kReplanMovesMs;
  if (!step.ok()) return;
  moves.bytes += step->bytes;
  next_step_ms_ = started_ms + step->bytes * 1'000 / move_bytes_per_s_;
  if (!step->switched) return;
  ++moves.groups;
  log::Info("copy {}: moved a protection group", slot.id());
  serving_.OnGroupsChanged(slot);
}

}  // namespace sixfold::storage
