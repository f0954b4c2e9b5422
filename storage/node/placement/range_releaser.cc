#include "storage/node/placement/range_releaser.h"

#include <algorithm>

#include "core/base/log.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kReleaseRetryMs = 1'000;

}  // namespace

KeySet RangeReleaser::Surplus() const {
  KeySet held;
  for (const auto& slot : copies_.slots()) {
    if (!slot->serves()) continue;
    for (const KeySpan& span : slot->base->map().held().keys().spans()) held.Add(span);
  }
  return held.Without(watch_.assigned());
}

void RangeReleaser::Observe() {
  for (const auto& slot : copies_.slots()) {
    const BaseStore* const base = slot->serves() ? slot->base.get() : nullptr;
    if (sweeps_[slot->number].base != base) sweeps_[slot->number] = {base, ""};
  }
  if (watch_.placement().version == 0) return;
  const KeySet surplus = Surplus();
  unassigned_ = unassigned_.Intersect(surplus);
  if (!unassigned_.empty() || !watch_.known() || !serving_.HasWriter()) return;
  unassigned_ = surplus;
  unassigned_since_ = std::max(serving_.writer_vdl(), serving_.feeder().position());
  for (const Sweep& sweep : sweeps_) {
    if (sweep.base != nullptr)
      unassigned_since_ = std::max(unassigned_since_, sweep.base->totals().highest);
  }
}

bool RangeReleaser::has_work() const {
  const auto is_sweeping = [](const Sweep& sweep) {
    return sweep.base != nullptr && sweep.base->map().placed() && sweep.position.has_value();
  };
  return !Surplus().empty() || std::ranges::any_of(sweeps_, is_sweeping);
}

void RangeReleaser::Tick() {
  Checkpointer& checkpointer = serving_.checkpointer();
  if (!watch_.spread() || checkpointer.thread().busy() || clock_.MonotonicMillis() < retry_at_ms_)
    return;
  if (!unassigned_.empty() && checkpointer.checkpointed() < unassigned_since_)
    checkpointer.CheckpointForRebuild();
  for (const auto& slot : copies_.slots()) {
    if (!slot->serves() || sweeps_[slot->number].base != slot->base.get()) continue;
    if (StartRelease(*slot) || StartSweep(*slot)) return;
  }
}

/// A snapshot below the applied LSN can no longer be registered (snapshot_table.h).
Lsn RangeReleaser::OldestRead(const BaseStore& base, bool expired) const {
  const uint64_t age_max_ns = options_.checkpoint.snapshot_age_max_ms * 1'000'000;
  for (const auto& snapshot : serving_.feeder().recent().snapshots().Collect()) {
    if (expired || clock_.MonotonicNanos() < snapshot.since_ns + age_max_ns)
      return std::min(snapshot.lsn, base.applied_lsn());
  }
  return base.applied_lsn();
}

/// The same step forgets the LSNs at which ranges arrived, once no reader can be below them.
bool RangeReleaser::StartRelease(CopySlot& slot) {
  BaseStore* const base = slot.base.get();
  const HeldRanges& held = base->map().held();
  if (unassigned_.empty() && held.SettledAt(kMaxLsn) == held) return false;
  const bool due = watch_.known() && OldestRead(*base, /*expired=*/false) >= unassigned_since_ &&
                   serving_.feeder().position() >= unassigned_since_;
  const KeySet leaving = due ? unassigned_.Intersect(held.keys()) : KeySet();
  // An import adds to the newest arrival, so that one is kept until the next checkpoint.
  const bool imports = !watch_.assigned().Without(held.keys()).empty();
  const Lsn settled = std::min(OldestRead(*base, /*expired=*/true), base->applied_lsn() - imports);
  const HeldRanges next = held.Without(leaving).SettledAt(settled);
  if (next == held || (leaving.empty() && (base->has_pending_splits() || base->moving())))
    return false;
  leaving_ = leaving;
  auto status = std::make_shared<Status>();
  serving_.checkpoint_thread().RunExclusive(
      [base, next, status] { *status = base->StoreHeldRanges(next); },
      [this, &slot, base, status, alive = alive_] {
        if (!*alive) return;
        if (base->has_new_map()) status->Update(base->InstallMap());
        if (!std::exchange(leaving_, {}).empty()) sweeps_[slot.number].position = "";
        Report(slot, *status);
      });
  return true;
}

bool RangeReleaser::StartSweep(CopySlot& slot) {
  Sweep& sweep = sweeps_[slot.number];
  if (!slot.base->map().placed() || !sweep.position.has_value()) return false;
  auto next = std::make_shared<StatusOr<std::optional<std::string>>>();
  serving_.checkpoint_thread().RunExclusive(
      [base = slot.base.get(), from = *sweep.position, bytes = options_.spread.chunk_bytes, next] {
        *next = base->DeleteLeftovers(from, bytes);
      },
      [this, &slot, &sweep, next, alive = alive_] {
        if (!*alive) return;
        if (next->ok() && sweep.base != nullptr) sweep.position = **next;
        Report(slot, next->status());
      });
  return true;
}

void RangeReleaser::Report(const CopySlot& slot, const Status& status) {
  if (status.ok()) return;
  retry_at_ms_ = clock_.MonotonicMillis() + kReleaseRetryMs;
  log::Warning("copy {}: cannot remove the rows that have moved to another node: {}; retrying",
               slot.id(), ToString(status));
}

}  // namespace sixfold::storage
