#include "storage/client/az_maps.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "storage/recent/recent_files.h"

namespace sixfold::storage {
namespace {

constexpr size_t kPooledStates = 256;
constexpr size_t kSpareSlots = 64;
constexpr int kOpenAttempts = 64;

Status BeingRebuilt() {
  return Unavailable("the AZ's shared memory is being rebuilt from the log; try again");
}

}  // namespace

bool ReadEnvironments::faulted() const { return recent->faulted() || base->faulted(); }

Status ReadState::Renew(Lsn lsn) {
  if (envs->recent->faulted() || az->corrupt()) [[unlikely]]
    return BeingRebuilt();
  covered_from = Lsn(az->page().covered_from.load());
  reads_recent = lsn > covered_from;
  if (!reads_recent) {
    base->Renew(lsn, covered_from);
    return OkStatus();
  }
  const uint64_t committed_txn = az->page().recent_txn.load(std::memory_order_acquire);
  if (envs->recent->commits() < committed_txn && az->IsCurrent(*this)) [[unlikely]]
    return envs->recent->Failed(Corrupt("it was overwritten with an older state"));
  // The recent layer may have been trimmed in the meantime.
  covered_from = Lsn(az->page().covered_from.load());
  base->Renew(lsn, covered_from);
  return recent_cursor->Renew(lsn);
}

void ReadState::Release() {
  reads_recent = false;
  base->Release();
}

StatusOr<std::unique_ptr<AzMaps>> AzMaps::Open(const std::string& directory,
                                               size_t open_groups_max) {
  ASSIGN_OR_RETURN(Progress progress, Progress::Open(directory));
  ASSIGN_OR_RETURN(SnapshotTable snapshots, SnapshotTable::Open(directory, false));
  ASSIGN_OR_RETURN(WatchedFile file, WatchedFile::At(directory + "/snapshots"));
  std::unique_ptr<AzMaps> maps(
      new AzMaps(std::move(progress), std::move(snapshots), std::move(file), open_groups_max));
  MutexLock lock(maps->mutex_);
  RETURN_IF_ERROR(maps->CurrentEnvironments().status());
  return maps;
}

AzMaps::~AzMaps() {
  for (auto& [lsn, registration] : held_) SnapshotTable::Withdraw(registration.slot);
  for (SnapshotSlot* slot : spare_slots_) SnapshotTable::Withdraw(slot);
}

Lsn AzMaps::catalog() const {
  const uint64_t catalog = page().catalog.load(std::memory_order_acquire);
  // If the number is corrupt, any commit may have changed the catalog.
  return catalog == page().catalog.kSafest ? applied() : Lsn(catalog);
}

/// A daemon that cannot reuse a directory removes all of it, so checking one file is enough.
bool AzMaps::Abandoned() const { return !snapshots_file_.Check().ok(); }

void AzMaps::Retire() {
  MutexLock lock(mutex_);
  retired_ = true;
  pool_.clear();
  envs_.reset();
  lasting_base_.reset();
  snapshots_.Detach();
}

void AzMaps::ReleaseStaleEnvironments() {
  std::shared_ptr<const ReadEnvironments> stale;  // It is unmapped after the mutex is released.
  MutexLock lock(mutex_);
  if (base_generation_ != page().base_generation.load()) lasting_base_.reset();
  if (envs_ == nullptr || envs_->generation == page().generation.load()) return;
  pool_.clear();
  stale = std::exchange(envs_, nullptr);
}

StatusOr<std::shared_ptr<ReadEnvironments>> AzMaps::OpenEnvironments(
    const Progress::ServedPaths& paths) {
  if (paths.base_directory.empty())
    return Unavailable("the storage daemon of this AZ does not serve a copy yet");
  // Once the AZ's directory has been removed, any user can create another one of the same name.
  if (Abandoned()) return BeingRebuilt();
  auto recent = OpenRecentEnv(paths.recent_directory);
  if (Abandoned()) return BeingRebuilt();
  const bool unusable =
      absl::IsDataLoss(recent.status()) || absl::IsFailedPrecondition(recent.status());
  if (unusable && page().generation.load() == paths.generation) ReportCorruption();
  auto envs = std::make_shared<ReadEnvironments>();
  envs->generation = paths.generation;
  ASSIGN_OR_RETURN(envs->recent, std::move(recent));
  envs->base = std::exchange(lasting_base_, nullptr);
  if (envs->base == nullptr || envs->base->faulted() || base_generation_ != paths.base_generation) {
    envs->base.reset();
    ASSIGN_OR_RETURN(envs->base, BaseReader::Open(paths.base_directory, open_groups_max_));
  }
  base_generation_ = paths.base_generation;
  lasting_base_ = envs->base;
  return envs;
}

StatusOr<std::shared_ptr<const ReadEnvironments>> AzMaps::CurrentEnvironments() {
  if (retired_ || corrupt()) return BeingRebuilt();
  // They are reopened once their last user is gone.
  if (envs_ != nullptr && envs_->faulted()) {
    if (envs_->recent->faulted()) ReportCorruption();
    pool_.clear();
    envs_.reset();
  }
  if (envs_ != nullptr && envs_->generation == page().generation.load()) return envs_;
  ASSIGN_OR_RETURN(Progress::ServedPaths paths, progress_.AwaitPaths());
  auto envs = OpenEnvironments(paths);
  // The files of a generation may be removed as soon as there is a newer generation.
  for (int attempt = 1; attempt < kOpenAttempts; ++attempt) {
    if (envs.ok() || page().generation.load() == paths.generation) break;
    ASSIGN_OR_RETURN(paths, progress_.AwaitPaths());
    envs = OpenEnvironments(paths);
  }
  RETURN_IF_ERROR(envs.status());
  pool_.clear();
  envs_ = *std::move(envs);
  return envs_;
}

StatusOr<std::unique_ptr<ReadState>> AzMaps::TakeState() {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(auto envs, CurrentEnvironments());
  if (!pool_.empty()) {
    auto state = std::move(pool_.back());
    pool_.pop_back();
    return state;
  }
  auto state = std::make_unique<ReadState>();
  state->az = this;
  state->envs = std::move(envs);
  state->recent_cursor = state->envs->recent->NewCursor();
  state->base = std::make_unique<BaseView>(state->envs->base, *this);
  return state;
}

void AzMaps::ReturnState(std::unique_ptr<ReadState> state) {
  DCHECK(state->az == this);
  MutexLock lock(mutex_);
  if (state->envs != envs_ || pool_.size() >= kPooledStates) return;
  pool_.push_back(std::move(state));
}

Status AzMaps::Register(Lsn lsn, ConnectionId owner, uint64_t now_ns) {
  MutexLock lock(mutex_);
  CHECK(!held_.contains(lsn), "snapshot {} is registered already", lsn);
  SnapshotSlot* slot = nullptr;
  if (!spare_slots_.empty()) {
    slot = spare_slots_.back();
    spare_slots_.pop_back();
    SnapshotTable::Republish(slot, lsn, owner, now_ns);
  } else {
    ASSIGN_OR_RETURN(slot, snapshots_.Publish(lsn, owner, now_ns));
  }
  // The slot is published, so every checkpoint that starts from now on sees it (snapshot_table.h).
  if (page().checkpoint_target.load() > lsn.value()) {
    SnapshotTable::ClearSnapshot(slot);
    spare_slots_.push_back(slot);
    return MakeStatus(StatusCode::kOutOfRange,
                      "snapshot too old: a checkpoint has already passed LSN {}", lsn);
  }
  held_[lsn] = {slot, now_ns};
  return OkStatus();
}

void AzMaps::Unregister(Lsn lsn) {
  MutexLock lock(mutex_);
  auto held = held_.find(lsn);
  if (held == held_.end()) return;
  if (spare_slots_.size() < kSpareSlots) {
    SnapshotTable::ClearSnapshot(held->second.slot);
    spare_slots_.push_back(held->second.slot);
  } else {
    SnapshotTable::Withdraw(held->second.slot);
  }
  held_.erase(held);
}

/// This is called after a read transaction on the base store has begun. If the registration still
/// exists and the daemon can see it, no checkpoint up to that point has missed it.
bool AzMaps::Holds(Lsn lsn) const {
  {
    MutexLock lock(mutex_);
    const auto held = held_.find(lsn);
    if (held == held_.end() ||
        !snapshots_.IsRegistered(held->second.slot, lsn, held->second.since_ns))
      return false;
  }
  return !Abandoned();
}

}  // namespace sixfold::storage
