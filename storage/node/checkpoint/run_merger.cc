#include "storage/node/checkpoint/run_merger.h"

#include "core/base/runtime/worker_thread.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kBlockedMergeRetryUs = 500'000;

}  // namespace

bool RunMerger::MayStart(const CopySlot& slot, PlannedMerge::Urgency urgency) const {
  if (slot.space.low()) return false;
  if (urgency == PlannedMerge::Urgency::kOverdue) return true;
  if (NowUs() < paused_until_us_) return false;
  if (urgency == PlannedMerge::Urgency::kDue) return true;
  if (slot.layers.shared_bytes > 0) return false;
  return checkpointer_.idle() || NowUs() >= copies_[slot.number].next_optional_us;
}

void RunMerger::Tick() {
  if (checkpointer_.thread().busy()) return;
  std::vector<CopySlice> due;
  for (const auto& slot : slots_) {
    if (!slot->serves()) continue;
    CopyPace& pace = copies_[slot->number];
    if (NowUs() >= pace.retry_us) pace.blocked.clear();
    const auto merge =
        slot->base->NextMerge(checkpointer_.ProgressToNextCheckpoint(), pace.blocked);
    if (!merge.has_value() || !MayStart(*slot, merge->urgency)) continue;
    due.push_back({slot.get(), *merge, checkpointer_.PrepareFloors(slot->base->applied_lsn())});
  }
  if (due.empty()) return;
  const auto slices = std::make_shared<std::vector<CopySlice>>(std::move(due));
  checkpointer_.thread().RunExclusive(
      [slices, &worker = checkpointer_.thread().worker()] {
        // In the idle I/O class, a busy log would starve the merges.
        const NormalIoPriorityScope normal_priority(/*enabled=*/true);
        worker.RunParts(slices->size(), [&](size_t i) {
          CopySlice& slice = (*slices)[i];
          slice.result = slice.slot->base->MergeRuns(slice.merge, slice.floors);
        });
      },
      [this, slices, began_us = NowUs()] { Finish(*slices, began_us); });
}

void RunMerger::Finish(const std::vector<CopySlice>& slices, uint64_t began_us) {
  const uint64_t now_us = NowUs();
  // Commits depend on merges, so these keep at least half of the time.
  paused_until_us_ =
      now_us + std::min(checkpointer_.thread().budget().PauseUs(), now_us - began_us);
  for (const CopySlice& slice : slices) {
    const MergeSlice merged = slice.result.value_or(MergeSlice());
    CopyPace& pace = copies_[slice.slot->number];
    pace.next_optional_us = now_us + merged.bytes * 1'000'000 / optional_bytes_per_s_;
    if (merged.bytes == 0) {
      pace.blocked.insert(slice.merge.index);
      pace.retry_us = now_us + kBlockedMergeRetryUs;
    }
    const bool failed = !slice.result.ok() && !absl::IsResourceExhausted(slice.result.status());
    if (slice.slot->serves() && (failed || merged.rows_lost > 0))
      checkpointer_.results().Record(*slice.slot, slice.result.status(), merged.rows_lost);
  }
}

}  // namespace sixfold::storage
