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
constexpr uint64_t kRecentMoveRetryMs = 5'000;
// Beyond either limit, a checkpoint no longer waits for that of another daemon.
constexpr double kOverdueIntervals = 1.4;
constexpr double kOverdueRecentFill = 0.7;

/// Returns true if nothing in these batches can be checkpointed yet, because they hold only the
/// beginning of a large transaction.
bool HasOnlyOpenParts(std::string_view batches) {
  RecordAssembler assembler;
  AssembledLog assembled;
  Lsn first;
  for (std::string_view rest = batches; !rest.empty();) {
    auto batch = BatchView::Parse(rest);
    if (!batch.ok() || !assembler.Add(*batch, &assembled).ok()) return false;
    if (first == Lsn()) first = batch->header().first_lsn;
    rest.remove_prefix(batch->bytes().size());
  }
  return assembler.oldest_open_part() <= first;
}

}  // namespace

struct Checkpointer::Pace {
  Pace(const Clock& clock, size_t copies, Lsn its_target, const CheckpointTurn& its_turn)
      : target(its_target), pacer(clock, copies), turn(its_turn) {}

  const Lsn target;
  CheckpointPacer pacer;
  CheckpointTurn turn;  // Only the home thread uses it.
};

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
      activity_(options.idle_ms, options.idle_log_bytes, last_checkpoint_ms_),
      maintenance_(
          clock, thread_, results_, slots,
          {.prepare_floors = std::bind_front(&Checkpointer::PrepareFloors, this),
           .on_groups_changed = std::bind_front(&Checkpointer::NotifyGroupsChanged, this)}),
      thread_(clock, std::move(worker), options.daemons_on_disk) {}

Checkpointer::~Checkpointer() {
  *alive_ = false;
  Hurry();
}

void Checkpointer::Hurry() {
  if (pace_ != nullptr) pace_->pacer.Hurry();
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
  if (!samples_.empty() && samples_.back().applied >= applied) return;
  samples_.push_back({now_ms, applied});
  thread_.budget().OnCommits(now_ms * 1'000);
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
  activity_.Observe(now_ms, feeder_.position());
  UpdatePace();
  if (now_ms >= next_move_retry_ms_) {
    next_move_retry_ms_ = now_ms + kRecentMoveRetryMs;
    feeder_.recent().RetryFailedMove();
  }
  TrimRecentLayer();
  if (thread_.busy() || thread_.StartWaitingJob()) return;
  RecycleLogs();  // Retained log is released between checkpoints, too.
  const Lsn target = std::min(OldEnoughLsn(now_ms), limit_);
  if (forces_limit_ && target == limit_ && checkpointed() < limit_)
    return Start(target, /*paced=*/false);
  if (IsHeldForComparison(target)) return;
  const bool any = target != Lsn() && checkpointed() != kMaxLsn && target > checkpointed();
  const bool forced = !trim_posted_ && limit_ == kMaxLsn && TakeForcedRequests(now_ms, target);
  if (!forced && YieldsToMerges()) return;
  const bool due = any && !trim_posted_ && (forced || ShouldCheckpoint(now_ms, target));
  if (due && (forced || !maintenance_.has_budget()))
    return Start(target, options_.paced && !forced);
  host_lock_.Release();
  maintenance_.StartStep(/*checkpoint_waits=*/due);
}

/// Returns true if checkpoints are held for a comparison. Starts the checkpoint to the agreed LSN
/// once `target` has reached it.
bool Checkpointer::IsHeldForComparison(Lsn target) {
  if (feeder_.recent().full()) hold_lsn_ = Lsn();
  if (hold_lsn_ == Lsn()) return false;
  if (target < hold_lsn_ || checkpointed() >= hold_lsn_) return true;
  Start(hold_lsn_, /*paced=*/false);
  return true;
}

/// Returns the highest LSN that was applied at least `age_min_ms` ago, or 0 if there is none.
Lsn Checkpointer::OldEnoughLsn(uint64_t now_ms) {
  while (samples_.size() > 1 && samples_[1].at_ms + options_.age_min_ms <= now_ms)
    samples_.pop_front();
  if (samples_.empty() || samples_.front().at_ms + options_.age_min_ms > now_ms) return Lsn();
  return std::min(samples_.front().applied, feeder_.checkpoint_limit());
}

bool Checkpointer::ShouldCheckpoint(uint64_t now_ms, Lsn target) {
  return TakeScheduledTurn(now_ms, target) ||
         (idle() && target >= NeededInRecent() + options_.idle_log_bytes &&
          host_lock_.TryAcquire()) ||
         feeder_.recent().full() || IsDueForSpace(now_ms, target);
}

bool Checkpointer::TakeScheduledTurn(uint64_t now_ms, Lsn target) {
  const CheckpointSchedule by_time{options_.interval_ms,
                                   options_.interval_ms * options_.turn / options_.turns};
  const CheckpointSchedule by_log{LogInterval(), options_.bytes / options_.turns * options_.turn};
  const Lsn last = NeededInRecent();
  const double time_intervals = by_time.IntervalsSince(now_ms, last_checkpoint_ms_);
  const double log_intervals = by_log.IntervalsSince(target.value(), last.value());
  // Only the faster schedule applies, because the turns of the two schedules are not aligned.
  const bool due = log_intervals > time_intervals ? by_log.IsDue(target.value(), last.value())
                                                  : by_time.IsDue(now_ms, last_checkpoint_ms_);
  const bool overdue = std::max(time_intervals, log_intervals) >= kOverdueIntervals ||
                       RecentFill() >= kOverdueRecentFill;
  return due && (host_lock_.TryAcquire() || overdue);
}

/// A copy that is low on space may be unable to merge, and needs checkpoints to recycle its log.
bool Checkpointer::YieldsToMerges() const {
  if (feeder_.recent().full() || IntervalsSinceCheckpoint() >= kOverdueIntervals) return false;
  bool overdue = false;
  for (const auto& slot : slots_) {
    if (!slot->serves()) continue;
    if (slot->space.low()) return false;
    const std::optional<PlannedMerge> merge = slot->base->NextMerge(0);
    overdue |= merge.has_value() && merge->urgency == PlannedMerge::Urgency::kOverdue;
  }
  return overdue;
}

double Checkpointer::IntervalsSinceCheckpoint() const {
  const CheckpointSchedule by_time{options_.interval_ms, 0}, by_log{last_log_interval_, 0};
  return std::max(by_time.IntervalsSince(clock_.MonotonicMillis(), last_checkpoint_ms_),
                  by_log.IntervalsSince(feeder_.position().value(), NeededInRecent().value()));
}

double Checkpointer::ProgressToNextCheckpoint() const {
  const double intervals = IntervalsSinceCheckpoint();
  if (std::max(intervals, checkpoint_intervals_) >= 1) return 1;
  return std::max(0.0, intervals - checkpoint_intervals_) / (1 - checkpoint_intervals_);
}

double Checkpointer::RecentFill() const {
  const RecentLayer& recent = feeder_.recent();
  return static_cast<double>(recent.bytes()) / static_cast<double>(recent.full_bytes());
}

/// The layer's size says nothing about its log while a trim is under way.
uint64_t Checkpointer::LogInterval() const {
  const Lsn from = NeededInRecent();
  if (trimmed_ < from || feeder_.position() <= from) return options_.bytes;
  return CheckpointLogInterval(options_.bytes, feeder_.position() - from, RecentFill());
}

CheckpointTurn::Position Checkpointer::TurnPosition() const {
  return {clock_.MonotonicMillis(), feeder_.position(), RecentFill()};
}

/// Returns true if anything but the recent layer may be waiting for the running checkpoint.
bool Checkpointer::IsAwaited() const {
  const auto needs_attention = [](const auto& slot) {
    return slot->host != nullptr && (!slot->serves() || slot->space.low() || slot->space.lagging);
  };
  // A comparison below the target of the checkpoint cannot take place in any case.
  return !forced_ms_.empty() || thread_.has_waiting_jobs() || hold_lsn_ >= pace_->target ||
         limit_ != kMaxLsn || std::ranges::any_of(slots_, needs_attention);
}

void Checkpointer::UpdatePace() {
  if (pace_ != nullptr)
    pace_->pacer.SetTurnUsed(IsAwaited() ? 1 : pace_->turn.Used(TurnPosition()));
}

StatusOr<CopyCheckpoint> Checkpointer::Prepare(CopySlot& slot, Lsn target) {
  CopyCheckpoint work;
  work.slot = &slot;
  work.to = target;
  const Lsn from = slot.host->base_applied();
  // On a full disk, small steps let the log be recycled, which frees space for the next step.
  const bool in_steps =
      slot.space.full() && slot.host->log().start() <= std::max(from, kFirstLogLsn) &&
      std::min(target, slot.host->state().applicable()) > from + kFullDiskPieceBytes;
  if (feeder_.complete_from() <= from && !in_steps) {
    work.range =
        std::make_shared<SharedRecentBatch>(feeder_.recent(), slot.base->applied_lsn(), target);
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

/// Snapshots beyond the age limit are left out, so their next read fails. Each is logged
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

std::vector<CopyCheckpoint> Checkpointer::PrepareCopies(Lsn target) {
  std::vector<CopyCheckpoint> copies;
  for (const auto& slot : slots_) {
    if (!slot->serves() || slot->host->base_applied() >= target) continue;
    if (last_checkpoint_ms_ < slot->space.retry_at_ms) continue;
    auto prepared = Prepare(*slot, target);
    if (prepared.ok()) {
      copies.push_back(std::move(*prepared));
    } else if (prepared.status().code() != StatusCode::kOutOfRange) {
      slot->log_suspect = std::max(slot->host->base_applied(), kFirstLogLsn);
      results_.Report(*slot, prepared.status());
    }
  }
  if (copies.size() == 2 && copies[0].range != nullptr && copies[1].range != nullptr &&
      copies[0].range->from() == copies[1].range->from())
    copies[1].range = copies[0].range;
  return copies;
}

void Checkpointer::Start(Lsn target, bool paced) {
  CHECK(!thread_.busy() && !checkpointing_);
  CHECK_LE(target, feeder_.checkpoint_limit());
  CHECK_LE(target, limit_);
  checkpointing_ = true;
  last_log_interval_ = LogInterval();
  maintenance_.OnCheckpointStarted();
  last_checkpoint_ms_ = clock_.MonotonicMillis();
  feeder_.recent().progress().page().checkpoints_unfinished.fetch_add(1);
  const CheckpointFloors floors = PrepareFloors(target);
  const auto copies = std::make_shared<std::vector<CopyCheckpoint>>(PrepareCopies(target));
  const uint64_t turn_ms = options_.interval_ms / options_.turns;
  const uint64_t turn_bytes = last_log_interval_ / options_.turns;
  const CheckpointTurn turn =
      idle() ? CheckpointTurn::WhileIdle(TurnPosition(), std::min(turn_ms, options_.idle_ms / 4),
                                         turn_bytes)
             : CheckpointTurn(TurnPosition(), turn_ms, turn_bytes);
  pace_ = std::make_shared<Pace>(clock_, copies->size(), target, turn);
  // A copy that catches up from its log needs many checkpoints, and each waits for its sibling.
  const auto catches_up = [](const CopyCheckpoint& copy) { return copy.range == nullptr; };
  if (!paced || std::ranges::any_of(*copies, catches_up)) Hurry();
  UpdatePace();
  thread_.RunExclusive(
      [copies, floors, pace = pace_, worker = &thread_.worker()] {
        // The pacer protects the log. In the idle I/O class, a busy log would starve a checkpoint.
        const NormalIoPriorityScope normal_priority(/*enabled=*/true);
        worker->RunParts(copies->size(),
                         [&](size_t i) { (*copies)[i].Run(floors, pace->pacer, i, *worker); });
      },
      [this, copies] {
        uint64_t bytes = 0;
        for (const CopyCheckpoint& copy : *copies) bytes = std::max(bytes, RecordResult(copy));
        maintenance_.OnCheckpointFinished(bytes);
        FinishCheckpoint();
      });
}

/// After a full disk the checkpoint is retried. Other errors of the base store take the copy
/// offline, unless corrupt shared memory has caused them.
uint64_t Checkpointer::RecordResult(const CopyCheckpoint& copy) {
  CopySlot& slot = *copy.slot;
  const uint64_t bytes = slot.base->applied_lsn() - slot.host->base_applied();
  slot.host->set_base_applied(slot.base->applied_lsn());
  if (copy.status.ok() || (copy.base_failed && !feeder_.recent().corrupt())) {
    results_.Record(slot, copy.status, copy.rows_lost);
  } else {
    results_.Report(slot, copy.status);
  }
  return bytes;
}

void Checkpointer::FinishCheckpoint() {
  CHECK(thread_.busy() && checkpointing_);
  checkpointing_ = false;
  pace_.reset();
  checkpoint_intervals_ = IntervalsSinceCheckpoint();
  host_lock_.Release();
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
  const bool releases =
      feeder_.recent().applied() < release_until_ || (idle() && options_.releases_idle_log);
  const uint64_t keep_bytes = releases ? 0 : options_.keep_log_bytes;
  for (const auto& slot : slots_) {
    if (!slot->serves_log()) continue;
    slot->host->log().SetCompact(releases);
    const Lsn needed = slot->log_only()
                           ? slot->needed_by_full_copies
                           : std::min(slot->host->base_applied(), feeder_.checkpoint_limit());
    const Lsn unneeded = std::min(needed, pin_);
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
  if (up_to < trimmed_ || (up_to == trimmed_ && !feeder_.recent().trimming())) return;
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
