#include "storage/node/checkpoint/checkpointer.h"

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/runtime/worker_thread.h"
#include "core/base/sim_hooks.h"
#include "storage/node/checkpoint/checkpoint_schedule.h"

namespace sixfold::storage {

namespace {

constexpr size_t kTrimEntriesAtOnce = 2'000;  // Commits are handled between such steps.
constexpr size_t kLogPieceBytes = 16 << 20;
constexpr size_t kFullDiskPieceBytes = 2 << 20;  // The log in one checkpoint on a full disk.
constexpr uint64_t kLowSpaceIntervalMs = 1'000;
constexpr uint64_t kFullDiskRetryMs = 500;
constexpr size_t kMaintenanceStepBytes =
    32 << 20;  // The bytes that one maintenance step copies or removes.
constexpr size_t kMinMaintenanceStepBytes =
    1 << 20;  // The least that a step is charged to the budget.
// The maintenance budget, as a multiple of the last checkpoint's size.
constexpr uint64_t kMaintenanceBudgetFactor = 2;

/// Returns true if nothing in these batches can be checkpointed yet, because they hold only the
/// beginning of a large transaction.
bool HasOnlyOpenParts(std::string_view batches) {
  RecordAssembler assembler;
  std::vector<RecordAssembler::Ready> ready;
  std::vector<std::string> buffers;
  Lsn first;
  for (std::string_view rest = batches; !rest.empty();) {
    auto batch = BatchView::Parse(rest);
    if (!batch.ok() || !assembler.Add(*batch, &ready, &buffers).ok()) return false;
    if (first == Lsn()) first = batch->header().first_lsn;
    rest.remove_prefix(batch->bytes().size());
  }
  return assembler.oldest_open_part() <= first;
}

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

Checkpointer::Checkpointer(TaskLoop& loop, const Clock& clock,
                           std::unique_ptr<BackgroundWorker> worker, RecentFeeder& feeder,
                           const std::vector<std::unique_ptr<CopySlot>>& slots,
                           const CheckpointOptions& options)
    : loop_(loop),
      clock_(clock),
      feeder_(feeder),
      slots_(slots),
      options_(options),
      last_checkpoint_ms_(clock.MonotonicMillis()),
      worker_(std::move(worker)) {}

Checkpointer::~Checkpointer() { *alive_ = false; }

void Checkpointer::RunExclusive(std::function<void()> job, std::function<void()> done) {
  CHECK(!busy_);
  busy_ = true;
  RunInBackground(std::move(job), [this, done = std::move(done)] {
    done();
    busy_ = false;
  });
}

void Checkpointer::RunExclusiveWhenIdle(std::function<void()> job, std::function<void()> done) {
  when_idle_.push_back(
      [this, job = std::move(job), done = std::move(done)] { RunExclusive(job, done); });
}

void Checkpointer::RunInBackground(std::function<void()> job, std::function<void()> done) {
  worker_->Run(std::move(job), std::move(done));
}

Lsn Checkpointer::checkpointed() const {
  Lsn lowest = kMaxLsn;
  for (const auto& slot : slots_) {
    if (slot->serves()) lowest = std::min(lowest, slot->host->base_applied());
  }
  return lowest;
}

void Checkpointer::ForceCheckpoint() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  RecordApplied(now_ms);
  // The first request keeps its time, so that a stream of requests cannot postpone it.
  if (forced_ms_.size() == 2) forced_ms_.pop_back();
  forced_ms_.push_back(now_ms + options_.age_min_ms);
}

/// Returns the LSN above which the recent layer must retain its versions. A base store that lags
/// because of a full disk does not count, or it would stop its sibling too. The served base store
/// never lags.
Lsn Checkpointer::NeededInRecent() const {
  Lsn lowest = kMaxLsn;
  for (const auto& slot : slots_) {
    if (slot->serves() && !slot->space.lagging)
      lowest = std::min(lowest, slot->host->base_applied());
  }
  return lowest == kMaxLsn ? checkpointed() : lowest;
}

/// Returns true if a copy needs a checkpoint to recycle its log, or to catch up with its sibling.
bool Checkpointer::IsDueForSpace(uint64_t now_ms, Lsn target) const {
  return std::ranges::any_of(slots_, [&](const auto& slot) {
    const CopySpace& space = slot->space;
    if (!slot->serves() || (!space.low() && !space.lagging) || now_ms < space.retry_at_ms)
      return false;
    const Lsn from = slot->host->base_applied();
    const Lsn to = std::min(target, slot->host->state().applicable());
    if (to <= from) return false;
    const bool hurry = (space.full() || space.lagging) && to - from >= kFullDiskPieceBytes;
    return hurry || now_ms >= last_checkpoint_ms_ + kLowSpaceIntervalMs;
  });
}

void Checkpointer::CheckpointForRebuild() {
  constexpr uint64_t kMinBetweenMs = 2'000;  // The peer repeats its request.
  if (forced_ms_.empty() && clock_.MonotonicMillis() - last_checkpoint_ms_ >= kMinBetweenMs)
    ForceCheckpoint();
}

void Checkpointer::RecordApplied(uint64_t now_ms) {
  const Lsn applied = feeder_.checkpoint_limit();
  if (samples_.empty() || samples_.back().applied < applied) samples_.push_back({now_ms, applied});
}

/// Removes the requests of ForceCheckpoint() that a checkpoint up to `target` satisfies, and
/// returns true if there were any.
bool Checkpointer::TakeForcedRequests(uint64_t now_ms, Lsn target) {
  const bool covers_all = target >= feeder_.checkpoint_limit();
  return std::erase_if(forced_ms_, [&](uint64_t at_ms) { return covers_all || at_ms <= now_ms; }) >
         0;
}

void Checkpointer::Tick(Lsn pin) {
  pin_ = pin;
  const uint64_t now_ms = clock_.MonotonicMillis();
  RecordApplied(now_ms);
  TrimRecentLayer();
  if (busy_) return;
  // Waiting jobs get every second turn, so that a stream of them cannot hold up checkpoints.
  ran_waiting_job_ = !when_idle_.empty() && !ran_waiting_job_;
  if (ran_waiting_job_) {
    when_idle_.front()();
    return when_idle_.pop_front();
  }
  RecycleLogs();  // Retained log is released between checkpoints, too.
  const Lsn target = std::min(OldEnoughLsn(now_ms), limit_);
  if (forces_limit_ && target == limit_ && checkpointed() < limit_) return Start(target);
  if (IsHeldForComparison(target)) return;
  const bool any = target != Lsn() && checkpointed() != kMaxLsn && target > checkpointed();
  const bool forced = !trim_posted_ && limit_ == kMaxLsn && TakeForcedRequests(now_ms, target);
  const bool due = any && !trim_posted_ && (forced || ShouldCheckpoint(now_ms, target));
  if (due && (forced || maintenance_bytes_ == 0)) return Start(target);
  if (!StartMaintenanceStep(due)) maintenance_bytes_ = 0;
}

/// Starts one step of maintenance, alternating between its two kinds. Returns false if there is
/// nothing to do.
bool Checkpointer::StartMaintenanceStep(bool checkpoint_waits) {
  trimmed_last_ = !trimmed_last_;
  return trimmed_last_ ? TrimBaseStores() || StartSplitStep(checkpoint_waits)
                       : StartSplitStep(checkpoint_waits) || TrimBaseStores();
}

/// Returns true if checkpoints are held for a comparison. Starts the checkpoint to the agreed LSN
/// once `target` has reached it.
bool Checkpointer::IsHeldForComparison(Lsn target) {
  if (feeder_.recent().full()) hold_lsn_ = Lsn();
  if (hold_lsn_ == Lsn()) return false;
  if (target < hold_lsn_ || checkpointed() >= hold_lsn_) return true;
  Start(hold_lsn_);
  return true;
}

/// Starts a step that removes rows of dropped tables and versions that no snapshot needs. Returns
/// false if there is nothing to remove.
bool Checkpointer::TrimBaseStores() {
  for (const auto& slot : slots_) {
    if (!slot->serves() || !slot->base->HasUntrimmed({})) continue;
    if (clock_.MonotonicMillis() < slot->space.retry_at_ms) continue;
    const CheckpointFloors floors = PrepareFloors(slot->base->applied_lsn());
    if (!slot->base->HasUntrimmed(floors)) continue;  // A snapshot still needs the rows.
    auto status = std::make_shared<Status>();
    RunExclusive([base = slot->base.get(), floors, status,
                  worker = worker_.get()] { *status = base->TrimMore(floors, *worker); },
                 [this, slot = slot.get(), status] {
                   if (slot->serves()) Report(*slot, *status);
                   maintenance_bytes_ -=
                       std::min<uint64_t>(maintenance_bytes_, kMaintenanceStepBytes);
                 });
    return true;
  }
  return false;
}

/// Starts a step of the pending splits and merges. Returns false if none can make progress.
bool Checkpointer::StartSplitStep(bool checkpoint_waits) {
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
  if (!splitting) maintenance_bytes_ = 0;  // Freeing space must not delay a checkpoint.
  if (turns->empty()) return false;
  RunExclusive(
      [turns, checkpoint_waits, worker = worker_.get()] {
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
        maintenance_bytes_ -= std::min<uint64_t>(maintenance_bytes_, max_bytes);
      });
  return true;
}

void Checkpointer::FinishSplitStep(CopySlot& slot, const StatusOr<size_t>& bytes) {
  if (!slot.serves()) return;  // The copy went offline during the step.
  Report(slot, bytes.status());
  if (!slot.base->has_new_map()) return;
  Report(slot, slot.base->InstallMap());
  log::Info("copy {}: finished a split or merge; its base store now has {} protection groups",
            slot.id(), slot.base->map().size());
  NotifyGroupsChanged(slot);
}

/// Returns the highest LSN that was applied at least `age_min_ms` ago, or 0 if there is none.
Lsn Checkpointer::OldEnoughLsn(uint64_t now_ms) {
  while (samples_.size() > 1 && samples_[1].at_ms + options_.age_min_ms <= now_ms)
    samples_.pop_front();
  if (samples_.empty() || samples_.front().at_ms + options_.age_min_ms > now_ms) return Lsn();
  return std::min(samples_.front().applied, feeder_.checkpoint_limit());
}

bool Checkpointer::ShouldCheckpoint(uint64_t now_ms, Lsn target) const {
  const CheckpointSchedule turns{.interval_ms = options_.interval_ms,
                                 .phase_ms = options_.phase_ms};
  return turns.IsDue(now_ms, last_checkpoint_ms_) || target >= NeededInRecent() + options_.bytes ||
         feeder_.recent().full() || IsDueForSpace(now_ms, target);
}

/// Holds one copy's share of a checkpoint.
struct Checkpointer::Work {
  CopySlot* slot = nullptr;
  Lsn to;
  std::vector<DroppedPrefix> dropped;
  std::vector<GroupChange> group_changes;
  // The batches to apply, if the recent layer does not reach back to the base store.
  std::string log;
  Status status;
  bool disk_failed = false;  // The error was caused by this copy's disk or base store.
  size_t rows_lost = 0;

  Status Run(RecentLayer& recent, const CheckpointFloors& floors, BackgroundWorker& worker);
  StatusOr<std::unique_ptr<CheckpointBatch>> FromLog(std::vector<std::string>* buffers);
};

StatusOr<std::unique_ptr<CheckpointBatch>> Checkpointer::Work::FromLog(
    std::vector<std::string>* buffers) {
  auto changes = std::make_unique<LogCheckpointBatch>();
  RecordAssembler assembler;
  std::vector<RecordAssembler::Ready> ready;
  for (std::string_view rest = log; !rest.empty();) {
    ASSIGN_OR_RETURN(const BatchView batch, BatchView::Parse(rest));
    rest.remove_prefix(batch.bytes().size());
    RETURN_IF_ERROR(assembler.Add(batch, &ready, buffers));
    to = batch.header().end_lsn;
  }
  // A large transaction that does not end in these batches is left for the next checkpoint.
  to = std::min(to, assembler.oldest_open_part());
  for (const RecordAssembler::Ready& each : ready) {
    if (each.lsn <= to) RETURN_IF_ERROR(changes->Add(each.lsn, each.record));
  }
  for (const GroupChange& change : assembler.TakeGroupChanges()) changes->AddGroupChange(change);
  return std::unique_ptr<CheckpointBatch>(std::move(changes));
}

Status Checkpointer::Work::Run(RecentLayer& recent, const CheckpointFloors& floors,
                               BackgroundWorker& worker) {
  std::vector<std::string> buffers;
  auto changes = log.empty() ? CheckpointBatchFromRecent(recent, slot->base->applied_lsn(), to)
                             : FromLog(&buffers);
  if (!changes.ok()) return changes.status();
  if (to <= slot->base->applied_lsn()) return OkStatus();
  for (const DroppedPrefix& d : dropped) (*changes)->AddDropped(d.prefix, d.lsn);
  for (const GroupChange& change : group_changes) (*changes)->AddGroupChange(change);
  const auto checkpointed = slot->base->Checkpoint(**changes, to, floors, &worker);
  if (checkpointed.ok()) rows_lost = checkpointed->rows_lost;
  // After a full disk the checkpoint is retried. Other errors take the copy offline.
  disk_failed = !checkpointed.ok() &&
                checkpointed.status().code() != StatusCode::kResourceExhausted && !recent.corrupt();
  return checkpointed.status();
}

StatusOr<Checkpointer::Work> Checkpointer::Prepare(CopySlot& slot, Lsn target) {
  Work work;
  work.slot = &slot;
  work.to = target;
  const Lsn from = slot.host->base_applied();
  // On a full disk, small steps let the log be recycled, which frees space for the next step.
  const bool in_steps =
      slot.space.full() && slot.host->log().start() <= std::max(from, kFirstLogLsn) &&
      std::min(target, slot.host->state().applicable()) > from + kFullDiskPieceBytes;
  if (feeder_.complete_from() <= from && !in_steps) {
    work.dropped = feeder_.Dropped(from, target);
    work.group_changes = feeder_.GroupChanges(from, target);
    return work;
  }
  // A copy that is behind, as after a rebuild, uses its own log until it reaches the recent layer.
  SIM_MARK("a base store is checkpointed from the log");
  const Lsn limit = std::min(target, slot.host->state().applicable());
  for (size_t bytes = in_steps ? kFullDiskPieceBytes : kLogPieceBytes;
       work.log.empty() || HasOnlyOpenParts(work.log); bytes *= 2) {
    const size_t before = work.log.size();
    work.log.clear();
    RETURN_IF_ERROR(slot.host->log().Read(std::max(from, kFirstLogLsn), limit, bytes, &work.log));
    if (work.log.size() == before) break;
  }
  if (work.log.empty()) return Status(StatusCode::kOutOfRange, "there is no log to checkpoint yet");
  return work;
}

/// Publishes `target`, and returns the snapshots whose versions must be
/// retained. Snapshots beyond the age limit are left out, so their next read fails. Each is logged
/// once.
CheckpointFloors Checkpointer::PrepareFloors(Lsn target) {
  const uint64_t now_ns = clock_.MonotonicNanos();
  const uint64_t oldest_ns = options_.snapshot_age_max_ms * 1'000'000;
  for (const SnapshotTable::LiveSnapshot& live : feeder_.recent().snapshots().Collect()) {
    if (now_ns < live.since_ns + oldest_ns) continue;
    if (!too_old_.emplace(live.pid, live.owner.value(), live.lsn).second) continue;
    log::Warning(
        "connection {} of process {} holds a snapshot of LSN {} that is {} s old, which exceeds "
        "snapshot_age_max_s; its row versions are no longer retained, and its reads will fail with "
        "\"snapshot too old\"",
        live.owner, live.pid, live.lsn, (now_ns - live.since_ns) / 1'000'000'000);
  }
  return PrepareCheckpoint(feeder_.recent(), target, now_ns, oldest_ns);
}

void Checkpointer::Start(Lsn target) {
  busy_ = true;
  checkpointing_ = true;
  last_checkpoint_ms_ = clock_.MonotonicMillis();
  RecentLayer& recent = feeder_.recent();
  recent.progress().page().checkpoints_unfinished.fetch_add(1);
  const CheckpointFloors floors = PrepareFloors(target);
  auto work = std::make_shared<std::vector<Work>>();
  for (const auto& slot : slots_) {
    if (!slot->serves() || slot->host->base_applied() >= target) continue;
    if (last_checkpoint_ms_ < slot->space.retry_at_ms) continue;
    auto prepared = Prepare(*slot, target);
    if (prepared.ok()) {
      work->push_back(std::move(*prepared));
    } else if (prepared.status().code() != StatusCode::kOutOfRange) {
      slot->log_suspect = std::max(slot->host->base_applied(), kFirstLogLsn);
      Report(*slot, prepared.status());
    }
  }
  RunInBackground(
      [work, floors, &recent, worker = worker_.get()] {
        worker->RunParts(work->size(), [&](size_t i) {
          (*work)[i].status = (*work)[i].Run(recent, floors, *worker);
        });
      },
      [this, work] {
        uint64_t bytes = 0;
        for (Work& w : *work) {
          const Lsn applied = w.slot->base->applied_lsn();
          bytes = std::max(bytes, applied - w.slot->host->base_applied());
          w.slot->host->set_base_applied(applied);
          RecordLostRows(*w.slot, w.rows_lost);
          if (w.disk_failed) {
            w.slot->base_suspect = true;
            w.slot->host->Fail(WithContext(w.status, "checkpoint failed"));
          } else {
            Report(*w.slot, w.status);
          }
        }
        maintenance_bytes_ = kMaintenanceBudgetFactor * bytes;
        FinishCheckpoint();
      });
}

void Checkpointer::RecordLostRows(CopySlot& slot, size_t rows) {
  if (rows == 0) return;
  slot.corruptions_found += rows;
  slot.corruptions_repaired += rows;
  log::Warning("copy {}: a checkpoint found {} corrupt rows and replaced them with newer versions",
               slot.id(), rows);
}

void Checkpointer::Report(CopySlot& slot, const Status& status) {
  if (absl::IsResourceExhausted(status)) {
    slot.space.write_failed = true;
    slot.space.retry_at_ms = clock_.MonotonicMillis() + kFullDiskRetryMs;
  }
  slot.blocked_reason = status.ok() ? "" : fmt::format("checkpoint failed: {}", MessageOf(status));
  const std::string message = errors_.Update(slot.id(), slot.directory, status);
  if (message.empty()) return;
  log::Write(status.ok() ? log::Level::kInfo : log::Level::kError, message);
}

void Checkpointer::FinishCheckpoint() {
  busy_ = false;
  checkpointing_ = false;
  feeder_.recent().progress().page().checkpoints_unfinished.store(0);
  if (checkpointed() != kMaxLsn)
    feeder_.ForgetCheckpointed(checkpointed());  // Otherwise no copy serves.
  RecycleLogs();
  TrimRecentLayer();
}

void Checkpointer::ReleaseLog() {
  constexpr uint64_t kNegligibleLogBytes = 256 << 10;
  release_until_ = feeder_.recent().applied() + kNegligibleLogBytes;
}

void Checkpointer::RecycleLogs() {
  const bool releases = feeder_.recent().applied() < release_until_;
  const uint64_t keep_bytes = releases ? 0 : options_.keep_log_bytes;
  for (const auto& slot : slots_) {
    if (!slot->serves()) continue;
    slot->host->log().SetCompact(releases);
    const Lsn unneeded = std::min({slot->host->base_applied(), feeder_.log_needed_from(), pin_});
    const Lsn end = std::min(slot->host->log().tail().end, slot->slowest_member);
    const Lsn retained_for_peers = end.value() > keep_bytes ? end - keep_bytes : Lsn();
    slot->host->RecycleBefore(slot->space.low() ? unneeded
                                                : std::min(unneeded, retained_for_peers));
  }
}

/// Removes some checkpointed versions from the recent layer. This must not overlap a checkpoint,
/// which reads the layer in many transactions and must find the same rows in each.
void Checkpointer::TrimRecentLayer() {
  if (checkpointing_ || checkpointed() == kMaxLsn) return;
  const Lsn up_to =
      std::min(SIM_BROKEN(kTrimmedEarly) ? kMaxLsn : NeededInRecent(), feeder_.recent().applied());
  if (up_to <= trimmed_) return;
  auto done = feeder_.recent().TrimStep(up_to, kTrimEntriesAtOnce);
  if (!done.ok()) {
    log::Error("cannot trim the recent layer: {}; retrying", ToString(done.status()));
  } else if (*done) {
    trimmed_ = up_to;
  } else if (!trim_posted_) {
    trim_posted_ = true;
    loop_.Post([this, alive = alive_] {
      if (!*alive) return;
      trim_posted_ = false;
      TrimRecentLayer();
    });
  }
}

}  // namespace sixfold::storage
