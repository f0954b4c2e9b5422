#include "storage/node/state/serving_state.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/runtime/worker_thread.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kWatchMs = 500;
constexpr uint64_t kWriterAbsentMs = 500;
// If this many daemons in a row crashed during a checkpoint, a corrupt base store may be the cause.
// LMDB trusts its pages, so changing a corrupt one can crash the process again and again.
constexpr uint64_t kMaxUnfinishedCheckpoints = 2;

}  // namespace

ServingState::ServingState(const NodeSeams& seams, const NodeOptions& options, CopySet& copies,
                           Callbacks callbacks)
    : seams_(seams),
      options_(options),
      copies_(copies),
      callbacks_(std::move(callbacks)),
      apply_monitor_(seams.clock),
      read_watch_(seams.clock, options.read_hold_max_ms),
      retired_(seams.clock, [this] { return MakeWorker(); }) {}

Status ServingState::Start() {
  CHECK(!started());
  shared_memory_ = std::make_unique<SharedMemory>(
      SharedMemoryDirectories(options_.cluster_id, options_.data_dir, options_.az),
      options_.shared_memory, copies_.volume());
  uint64_t unfinished = shared_memory_->unfinished_checkpoints();
  if (unfinished >= kMaxUnfinishedCheckpoints) {
    copies_.VerifyBaseStores();
    unfinished = 0;
  }
  ASSIGN_OR_RETURN(auto recent, shared_memory_->OpenLayer(copies_.slots(), copies_.FeedSources(),
                                                          seams_.random));
  if (const auto warning = shared_memory_->SizeWarning()) log::Warning("{}", *warning);
  recent->progress().page().checkpoints_unfinished.store(unfinished);
  recent->set_base_lookup([this](std::string_view key, std::string* value) {
    return ReadCounterFromBaseStore(key, value);
  });
  recent->set_retire_handler([this](std::shared_ptr<const RecentEnv> env, size_t bytes) {
    retired_.Add(std::move(env), bytes);
  });
  feeder_ = std::make_unique<RecentFeeder>(std::move(recent));
  feeder_->set_applies_unwritten(options_.spread.additional);
  CheckpointOptions checkpoint = options_.checkpoint;
  checkpoint.turns = options_.peers.size() + 1;
  checkpoint.turn = options_.az_index;
  checkpoint.daemons_on_disk = (std::ranges::max(options_.copies_on_file_system) + 1) / 2;
  checkpoint.paced = !seams_.make_worker;
  // Without LogRetention, only `keep_log_bytes` spares an absent copy a rebuild.
  checkpoint.releases_idle_log = options_.retain_log_bytes != 0;
  checkpointer_ = std::make_unique<Checkpointer>(seams_.loop, seams_.clock, MakeWorker(), *feeder_,
                                                 copies_.slots(), checkpoint);
  checkpointer_->set_on_groups_changed([this](const CopySlot& slot) { OnGroupsChanged(slot); });
  merger_ =
      std::make_unique<RunMerger>(seams_.clock, *checkpointer_, copies_.slots(), options_.runs);
  export_worker_ = MakeWorker();
  growth_ = std::make_unique<GroupGrowth>(checkpoint_thread(), options_.group_bytes,
                                          callbacks_.request_group_changes);
  sibling_growth_ = std::make_unique<GroupGrowth>(*growth_);
  if (!options_.archive.directory.empty()) {
    archive_ = std::make_unique<LogArchive>(
        options_.archive, fmt::format("{}-{}", copies_.volume().ToString(), options_.az),
        copies_.slots(), MakeWorker());
  }
  for (const auto& slot : copies_.slots()) {
    if (slot->host != nullptr)
      RecordWriterProgress(slot->host->state().promised(), slot->host->state().applicable(), 0);
    // Copies whose logs cannot confirm the batches of a checkpoint then ask their peers.
    if (slot->base != nullptr) RecordVdl(slot->base->totals().highest);
  }
  feeder_->recent().progress().page().heartbeat_ns.store(0);  // No writer has been heard from yet.
  ChooseServedCopy();
  AdvanceRecent();
  return OkStatus();
}

void ServingState::Stop() {
  *alive_ = false;
  export_worker_.reset();
  checkpointer_.reset();
}

/// Returns a worker whose disk I/O yields to the writes of the log.
std::unique_ptr<BackgroundWorker> ServingState::MakeWorker() const {
  if (seams_.make_worker) return seams_.make_worker();
  return std::make_unique<WorkerThread>(seams_.loop, WorkerThread::Priority::kLowIo);
}

bool ServingState::VerifySharedMemory() {
  const Status verified = shared_memory_->Verify(feeder_->recent());
  if (verified.ok()) return true;
  if (seams_.restart && !std::exchange(restart_requested_, true)) {
    SIM_MARK("shared memory is discarded while the daemon runs");
    log::Error(
        "shared memory is unusable: {}. The storage daemon restarts and rebuilds it from the log, "
        "which holds every commit",
        MessageOf(verified));
    shared_memory_->Discard();
    seams_.restart(verified);
  }
  return false;
}

/// Reads the current value of a counter that the recent layer must add to. Until that succeeds,
/// nothing newer can be applied. A scrub would never find the corruption, because the peers are
/// ahead by then. A corrupt base store is therefore rebuilt at once.
StatusOr<bool> ServingState::ReadCounterFromBaseStore(std::string_view key, std::string* value) {
  // A copy that has just come online supplies log before it has been chosen for readers.
  const CopySlot* source = served_;
  for (const auto& slot : copies_.slots()) {
    if (source == nullptr && CanBeServed(*slot)) source = slot.get();
  }
  if (source == nullptr || source->base == nullptr)
    return Unavailable("no copy in this AZ has a usable base store");
  const RecentLayer& recent = feeder_->recent();
  // A base store that is ahead of the recent layer has a future value of the counter. A checkpoint
  // from this layer would then store that value at too low an LSN.
  const auto fits = [&recent, key](const CopySlot& slot) {
    if (!slot.serves()) return false;
    const Lsn applied = slot.base->AppliedLsnOf(key);
    return applied >= recent.covered_from() && applied <= recent.applied();
  };
  for (const auto& slot : copies_.slots()) {
    if (!fits(*source) && fits(*slot)) source = slot.get();
  }
  // If both base stores are ahead, the backtrack window has the value that past reads expect.
  auto found = source->base->GetInWindow(key, recent.applied(), value);
  if (found.status().code() != StatusCode::kDataLoss) return found;
  for (const auto& slot : copies_.slots()) {
    if (slot.get() == source || !fits(*slot)) continue;
    auto other = slot->base->GetNewest(key, value);
    if (other.ok()) return other;
  }
  for (const auto& slot : copies_.slots()) {
    if (slot.get() != source || !callbacks_.rebuild_base_store(*slot)) continue;
    log::Error(
        "copy {}: cannot read a counter: {}; rebuilding its base store from the other copies",
        slot->id(), ToString(found.status()));
    ++slot->corruptions_found;
  }
  return found;
}

void ServingState::UpdateServedCopy() {
  for (const auto& slot : copies_.slots()) {
    if (slot->serves()) PrepareForSnapshots(*slot);
  }
  ResetRecentIfStranded();
  ChooseServedCopy();
}

/// A base store that ends before the recent layer begins would leave a gap.
bool ServingState::CanBeServed(const CopySlot& slot) const {
  return slot.serves() && slot.base->applied_lsn() >= feeder_->recent().covered_from();
}

void ServingState::ChooseServedCopy() {
  if (served_ != nullptr && served_->serves()) return;
  served_ = nullptr;
  for (const auto& slot : copies_.slots()) {
    if (!CanBeServed(*slot) || !PrepareForSnapshots(*slot)) continue;
    served_ = slot.get();
    PublishFloor();
    PublishServedCopy();
    return;
  }
}

void ServingState::OnGroupsChanged(const CopySlot& slot) {
  if (&slot == served_) PublishServedCopy();
}

void ServingState::MoveReadersOff(const CopySlot& slot) {
  if (served_ != &slot) return;
  for (const auto& other : copies_.slots()) {
    if (other.get() == &slot || !CanBeServed(*other) || !PrepareForSnapshots(*other)) continue;
    served_ = other.get();
    PublishFloor();
    PublishServedCopy();
  }
}

/// Two base stores at the same LSN have the same window floor, unless one has lost history.
void ServingState::PreferCompleteWindow() {
  if (checkpoint_thread().busy() || served_ == nullptr || !served_->serves()) return;
  const BaseStore& base = *served_->base;
  const CopySlot& sibling = *copies_.slots()[1 - served_->number];
  if (!sibling.serves() || sibling.space.full() || sibling.space.lagging) return;
  const BaseStore& other = *sibling.base;
  if (other.applied_lsn() != base.applied_lsn() || other.floor() > base.floor()) return;
  if (other.window_floor() >= base.window_floor()) return;
  if (other.map().held().keys() != base.map().held().keys()) return;
  SIM_MARK("readers move to the copy with the longer window");
  MoveReadersOff(*served_);
}

/// Returns true once the copy's base store is safe for this AZ's snapshots. A base store that was
/// offline may have been checkpointed beyond snapshots that were registered without its knowledge.
/// It retained nothing for them, so its floor is raised to refuse them. Later checkpoints see them.
bool ServingState::PrepareForSnapshots(CopySlot& slot) {
  std::atomic<uint64_t>& keeps = feeder_->recent().progress().page().keeps_snapshots[slot.number];
  if (keeps.load() == slot.id().value()) return true;
  if (checkpoint_thread().busy()) return false;
  const Status raised = slot.base->RaiseFloor();
  if (absl::IsResourceExhausted(raised)) {
    slot.space.write_failed = true;  // DiskSpaceMonitor reports it once.
    return false;
  }
  if (!raised.ok()) {
    log::Error("cannot prepare the base store of {} for readers: {}", slot.directory,
               ToString(raised));
    return false;
  }
  keeps.store(slot.id().value());
  return true;
}

void ServingState::ResetRecentIfStranded() {
  if (feeder_ == nullptr || checkpoint_thread().busy() || feeder_->in_round()) return;
  const auto sources = copies_.FeedSources();
  if (ChooseFeed(sources, feeder_->position()).has_value()) return;
  const auto start = ChooseStart(sources);
  if (!start.has_value() || *start <= feeder_->position()) return;
  CopySlot* start_slot = nullptr;
  for (const auto& slot : copies_.slots()) {
    if (slot->serves() && slot->base->applied_lsn() >= *start) start_slot = slot.get();
  }
  CHECK(start_slot != nullptr);
  served_ = nullptr;
  if (!PrepareForSnapshots(*start_slot)) return;
  served_ = start_slot;
  SIM_MARK("the recent layer starts over from a rebuilt base");
  log::Info(
      "restarting the recent layer from the base store rebuilt up to LSN {}; the layer was at LSN "
      "{}",
      *start, feeder_->position());
  PublishFloor();
  const Status status = feeder_->Reset(*start, "");
  if (!status.ok()) log::Error("cannot reset the recent layer: {}", ToString(status));
  PublishServedCopy();
}

void ServingState::RecordWriterProgress(Epoch epoch, Lsn vdl, uint64_t sent_ns) {
  if (epoch < writer_epoch_) return;
  writer_epoch_ = epoch;
  writer_heard_ms_ = seams_.clock.MonotonicMillis();
  if (feeder_ != nullptr) feeder_->recent().progress().page().epoch.store(epoch.value());
  RecordVdl(vdl);
  apply_monitor_.RecordWriter(writer_vdl_, sent_ns);
  if (feeder_ != nullptr)
    feeder_->recent().progress().page().heartbeat_ns.store(seams_.clock.MonotonicNanos());
}

void ServingState::RecordVdl(Lsn vdl) {
  writer_vdl_ = std::max(writer_vdl_, vdl);
  if (feeder_ == nullptr) return;
  // It never decreases, even across a restart.
  auto& durable = feeder_->recent().progress().page().durable;
  durable.store(std::max(durable.load(), writer_vdl_.value()));
}

void ServingState::AdvanceRecent() {
  if (feeder_ == nullptr || feeder_->recent().corrupt()) return;
  const auto feed = ChooseFeed(copies_.FeedSources(), feeder_->position());
  if (!feed.has_value() && !feeder_->in_round()) return PublishLag();
  auto more = feeder_->Advance(feed.has_value() ? copies_.slots()[*feed]->host.get() : nullptr);
  apply_monitor_.RecordAttempt(more);
  PublishLag();
  if (!more.ok()) {
    if (feed.has_value() && more.status().code() == StatusCode::kDataLoss)
      copies_.slots()[*feed]->log_suspect = feeder_->position();
    return;
  }
  if (!*more || advance_posted_) return;
  advance_posted_ = true;
  seams_.loop.Post([this, alive = alive_] {
    if (!*alive) return;
    advance_posted_ = false;
    AdvanceRecent();
  });
}

void ServingState::TickBackgroundWork(Lsn log_pin) {
  if (archive_ != nullptr) log_pin = std::min(log_pin, archive_->LogPin(writer_vdl_));

  PreferCompleteWindow();
  retired_.Tick();
  checkpointer_->Tick(log_pin);
  if (archive_ != nullptr) archive_->Tick(seams_.clock.MonotonicMillis());
}

void ServingState::TickGroupGrowth() {
  const uint64_t now_ms = seams_.clock.MonotonicMillis();
  growth_->Tick(served_, now_ms);
  if (served_ == nullptr) return;
  const CopySlot& sibling = copies_.sibling(*served_);
  if (sibling.serves() && sibling.base->map().placed()) sibling_growth_->Tick(&sibling, now_ms);
}

bool ServingState::HasWriter() const {
  return started() && feeder_->recent().progress().page().heartbeat_ns.load() != 0 &&
         writer_silence_ms() < kWriterAbsentMs;
}

void ServingState::WatchReaders() {
  const uint64_t now_ms = seams_.clock.MonotonicMillis();
  if (now_ms < watched_ms_ + kWatchMs) return;
  watched_ms_ = now_ms;
  std::vector<std::shared_ptr<LmdbEnv>> envs;
  for (const auto& slot : copies_.slots()) {
    if (!slot->serves()) continue;
    const auto groups = slot->base->Envs();
    envs.insert(envs.end(), groups.begin(), groups.end());
  }
  read_watch_.Check(envs);
}

/// Tells readers the directory of the served base store.
void ServingState::PublishServedCopy() {
  CHECK(served_ != nullptr && served_->base != nullptr);
  feeder_->recent().ServeBase(served_->base->directory());
}

void ServingState::PublishFloor() {
  if (served_ == nullptr || served_->base == nullptr) return;
  feeder_->recent().progress().page().floor.store(served_->base->floor().value());
}

void ServingState::PublishCorruptionCounts() {
  uint64_t found = 0, repaired = 0;
  for (const auto& slot : copies_.slots()) {
    found += slot->corruptions_found;
    repaired += slot->corruptions_repaired;
  }
  ProgressPage& page = feeder_->recent().progress().page();
  page.corruptions_found.store(found);
  page.corruptions_repaired.store(repaired);
}

void ServingState::PublishLag() {
  const uint64_t lag_us = apply_monitor_.Update(feeder_->recent().applied(), feeder_->MustWait());
  feeder_->recent().progress().page().lag_us.store(lag_us, std::memory_order_relaxed);
}

}  // namespace sixfold::storage
