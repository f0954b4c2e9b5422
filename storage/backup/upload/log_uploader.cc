#include "storage/backup/upload/log_uploader.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/upload/head_ownership.h"
#include "storage/backup/upload/marker_gaps.h"

namespace sixfold::storage::backup {

namespace {

constexpr uint64_t kPinIntervalMs = 1'000;
/// A round ends after this many fetches that brought nothing, which is two for each daemon.
constexpr int kMaxFruitlessFetches = 6;

/// Returns true if the copy's log is enough to bring its base store up to date.
bool CanStartTimeline(const CopyReport& copy) {
  if (copy.uncertain || copy.vdl <= copy.log_start) return false;
  return copy.applied != Lsn() || copy.log_start <= kFirstLogLsn;
}

/// Returns the start of the longest log that goes beyond `position`, or kMaxLsn. With
/// `skips_stranded`, it ignores the copies whose logs end before the most advanced log begins. Such
/// a copy is usually being rebuilt, and reports a log that it does not provide.
Lsn EarliestLogBeyond(const Survey& survey, Lsn position, bool skips_stranded) {
  const auto newest = std::ranges::max_element(survey.copies, {}, &CopyReport::vdl);
  Lsn earliest = kMaxLsn;
  for (const CopyReport& copy : survey.copies) {
    if (skips_stranded && copy.vdl < std::min(newest->log_start, newest->vdl)) continue;
    if (copy.vdl > position) earliest = std::min(earliest, copy.log_start);
  }
  return earliest;
}

}  // namespace

/// The newest timeline of the volume, if it has one.
struct LogUploader::Resumed {
  std::optional<Head> head;
  StatusOr<LogBuffer> buffer;  // DataLoss if the timeline cannot be continued.
  bool foreign = false;        // True if the head was left to an unknown process.
};

void LogUploader::Tick() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (has_stored_log() && now_ms >= next_pin_ms_) {
    next_pin_ms_ = now_ms + kPinIntervalMs;
    source_.PinLog(stored_head_->last_log.to);
  }
  if (busy_ || now_ms < next_round_ms_ || source_.volume().IsNil()) return;
  busy_ = true;
  next_round_ms_ = now_ms + options_.upload_interval_ms;
  if (standby_) return WatchHead();
  resumed_ ? StartRound() : Resume();
}

std::optional<Head> LogUploader::Claim() const {
  if (!resumed_) return std::nullopt;
  const uint64_t number = next_head_.timeline.number + (buffer_ ? 0 : 1);
  return Head{.timeline = {options_.cluster_id, source_.volume(), number},
              .uploader = id_,
              .clocks = next_head_.clocks,
              .renamed_to = options_.renamed_to};
}

void LogUploader::Fail(const Status& error) {
  if (error_.ok()) log::Warning("cannot upload the redo log, retrying: {}", MessageOf(error));
  error_ = error;
  busy_ = false;
  next_round_ms_ = clock_.MonotonicMillis() + options_.retry_delay_ms;
}

void LogUploader::StandBy(const Status& reason) {
  log::Warning("{}; this process stands by until that one stops", MessageOf(reason));
  standby_ = Standby{.changed_ms = clock_.MonotonicMillis(), .saw_write = true};
  has_stood_by_ = true;
  resumed_ = busy_ = false;
  error_ = abandon_reason_ = OkStatus();
  ForgetTimeline();
}

void LogUploader::WatchHead() {
  const auto load = [&store = store_, path = VolumePath(options_.cluster_id, source_.volume())] {
    return LoadHeads(store, path);
  };
  jobs_.Run(load, [this](StatusOr<std::vector<Head>> heads) {
    if (!heads.ok()) return Fail(heads.status());
    const uint64_t now_ms = clock_.MonotonicMillis();
    if (!heads->empty() && standby_->head != heads->back())
      standby_ = {heads->back(), now_ms, /*saw_write=*/true};
    if (now_ms - standby_->changed_ms >= options_.takeover_ms + options_.upload_interval_ms) {
      standby_.reset();
      return Resume();
    }
    error_ = OkStatus();
    busy_ = false;
  });
}

void LogUploader::Resume() {
  const auto load = [&store = store_, &clock = clock_, &options = options_, id = id_,
                     previous = has_stood_by_ ? std::nullopt : options_.previous_uploader,
                     path =
                         VolumePath(options_.cluster_id, source_.volume())]() -> StatusOr<Resumed> {
    const uint64_t read_ms = clock.MonotonicMillis();
    ASSIGN_OR_RETURN(const auto heads, LoadHeads(store, path));
    if (heads.empty()) return Resumed();
    Head head = heads.back();
    if (previous && head.uploader != 0 && head.uploader != *previous && head.uploader != id)
      return Resumed{head, Aborted("its head is foreign"), /*foreign=*/true};
    head.uploader = id;
    RETURN_IF_ERROR(CheckWriteWindow(clock, options, read_ms));
    RETURN_IF_ERROR(StoreObject(store, head.timeline.head_name(), head));
    if (head.derived()) return Resumed{head, Corrupt("its head is damaged")};
    if (head.closed() || head.last_log.empty())
      return Resumed{head, ResourceExhausted("its log was given up")};
    const auto last =
        LoadObject<LogObject>(store, head.timeline.prefix() + head.last_log.ToString());
    if (absl::IsDataLoss(last.status())) return Resumed{head, last.status()};
    RETURN_IF_ERROR(last.status());
    return Resumed{head, LogBuffer::After(head.last_log, *last)};
  };
  jobs_.Run(load, [this](StatusOr<Resumed> resumed) {
    resumed.ok() ? OnResumed(*std::move(resumed)) : Fail(resumed.status());
  });
}

void LogUploader::OnResumed(Resumed&& resumed) {
  if (resumed.foreign) {
    log::Info("another process last wrote the backup in {}; waiting to see if it is running",
              store_.url());
    standby_ = {resumed.head, clock_.MonotonicMillis()};
    has_stood_by_ = true;
    busy_ = false;
    return;
  }
  resumed_ = true;
  if (resumed.head) {
    stored_head_ = next_head_ = *resumed.head;
    next_head_.renamed_to = options_.renamed_to;
    writer_clock_.ContinueFrom(next_head_);
    if (resumed.buffer.ok()) {
      buffer_ = *std::move(resumed.buffer);
      source_.PinLog(buffer_->position());
      log::Info("continuing the backup in {} at LSN {}", store_.url(), buffer_->position());
    } else {
      EndTimeline(resumed.buffer.status());
    }
  }
  StartRound();
}

void LogUploader::StartRound() {
  CHECK(resumed_ && !standby_.has_value());  // Invariant 4.
  if (!abandon_reason_.ok()) EndTimeline(std::exchange(abandon_reason_, OkStatus()));
  fruitless_fetches_ = 0;
  survey_ns_ = clock_.MonotonicNanos();
  source_.TakeSurvey(jobs_.Guard([this](StatusOr<Survey> survey) {
    survey.ok() ? OnSurvey(*std::move(survey)) : Fail(survey.status());
  }));
}

void LogUploader::OnSurvey(Survey survey) {
  survey_ = std::move(survey);
  checkpoint_lsn_ = Lsn();
  for (const CopyReport& copy : survey_.copies)
    checkpoint_lsn_ = std::max(checkpoint_lsn_, copy.applied);
  if (pending_ != nullptr) return Upload();
  if (!buffer_ && !StartTimeline().ok()) {
    busy_ = false;  // No writer has opened the volume yet, so there is nothing to back up.
    next_round_ms_ =
        std::min(next_round_ms_, clock_.MonotonicMillis() + options_.retry_delay_ms / 4);
    return;
  }
  const StatusOr<Lsn> from = ChooseFetchPosition();
  if (!from.ok()) return Fail(from.status());
  FetchMore(*from);
}

Status LogUploader::StartTimeline() {
  CHECK(!buffer_.has_value() && pending_ == nullptr, "the previous timeline must have ended");
  const CopyReport* best = nullptr;
  for (const CopyReport& copy : survey_.copies) {
    if (CanStartTimeline(copy) && (best == nullptr || copy.applied > best->applied)) best = &copy;
  }
  if (best == nullptr) return Unavailable("no copy has durable log");
  const uint64_t number =
      std::max(static_cast<uint64_t>(survey_.time_us), next_head_.timeline.number + 1);
  writer_clock_.ContinueFrom(next_head_);
  next_head_ = {.timeline = {options_.cluster_id, source_.volume(), number},
                .complete_from = best->applied,
                .gap_us = next_head_.gap_us,
                .uploader = id_,
                .clocks = next_head_.clocks,
                .renamed_to = options_.renamed_to};
  buffer_ = LogBuffer::StartingAt(best->log_start, best->applied);
  source_.PinLog(best->log_start);
  return OkStatus();
}

void LogUploader::EndTimeline(const Status& reason) {
  if (stored_head_) next_head_.gap_us = clock_.WallMicros();
  if (has_stored_log()) {
    log::Warning(
        "the backup has a gap after LSN {}: {}. A new export starts, and times between the two "
        "cannot be restored",
        stored_head_->last_log.to, MessageOf(reason));
  }
  ForgetTimeline();
}

void LogUploader::ForgetTimeline() {
  buffer_.reset();
  pending_.reset();
  stored_head_.reset();
}

bool LogUploader::HasTimedOut(std::optional<uint64_t> since_ms) const {
  return since_ms && clock_.MonotonicMillis() - *since_ms >= options_.gap_timeout_ms;
}

StatusOr<Lsn> LogUploader::ChooseFetchPosition() {
  const Lsn position = buffer_->position();
  if (stall_.position != position) stall_ = {position};
  const Lsn earliest = EarliestLogBeyond(survey_, position, HasTimedOut(stall_.refused_since_ms));
  // A volume whose files were put back may have written other commits up to the same LSN.
  const bool ends_differently =
      survey_.barrier == position && std::ranges::none_of(survey_.copies, [&](const auto& copy) {
        return buffer_->MayEndAt(copy.tail);
      });
  const bool lost_commits = buffer_->has_tail() && (survey_.barrier < position || ends_differently);
  if (!lost_commits && (earliest <= position || earliest == kMaxLsn)) {
    stall_.missing_since_ms.reset();
    return position;
  }
  const Status stuck =
      lost_commits
          ? Unavailable("the volume lacks commits that are backed up to LSN {}", position)
          : Unavailable("the storage daemons no longer retain the log at LSN {}", position);
  if (!stall_.missing_since_ms) stall_.missing_since_ms = clock_.MonotonicMillis();
  if (stored_head_ && !HasTimedOut(stall_.missing_since_ms)) return stuck;
  // If only the unused LSNs before a new epoch are missing, the chain still continues there.
  if (!lost_commits && buffer_->has_tail()) return earliest;
  EndTimeline(stuck);
  return stuck;
}

void LogUploader::FetchMore(Lsn from) {
  const bool reached = buffer_->has_tail() && buffer_->position() >= survey_.barrier;
  if (reached) writer_clock_.OnCaughtUp(survey_ns_);
  if (reached || buffer_->bytes() >= options_.log_object_bytes ||
      fruitless_fetches_ >= kMaxFruitlessFetches)
    return Upload();
  source_.FetchLog(from, jobs_.Guard([this, from](StatusOr<std::string> bytes) {
    if (!bytes.ok() || bytes->empty()) {
      if (++fruitless_fetches_ == kMaxFruitlessFetches && !stall_.refused_since_ms)
        stall_.refused_since_ms = clock_.MonotonicMillis();
      return FetchMore(from);
    }
    const Status appended = AppendFetched(*bytes);
    appended.ok() ? FetchMore(buffer_->position()) : Fail(appended);
  }));
}

Status LogUploader::AppendFetched(std::string_view bytes) {
  ASSIGN_OR_RETURN(const auto batches, ParseBatches(bytes));
  for (const BatchView& batch : batches) {
    if (!buffer_->IsNext(batch)) {
      Status broken = Unavailable("the storage daemons no longer have the log that follows LSN {}",
                                  buffer_->position());
      EndTimeline(broken);
      return broken;
    }
    RETURN_IF_ERROR(RecordMarkerGaps(batch, &next_head_));
    RETURN_IF_ERROR(buffer_->Append(batch));
    writer_clock_.OnBatch(batch, &next_head_);
  }
  return OkStatus();
}

Head LogUploader::HeadOfRound() const {
  Head head = next_head_;
  if (pending_ != nullptr) head.last_log = pending_->first;
  const int64_t now_us = writer_clock_.NowUs();
  const int64_t survey_us =
      now_us - static_cast<int64_t>((clock_.MonotonicNanos() - survey_ns_ + 999) / 1000);
  // A time that was claimed while the clock was ahead would cover commits that are yet to come.
  if (head.latest_us > now_us + kClockSkewUs) head.latest_us = head.earliest_us;
  head.latest_us = std::max(head.latest_us, head.last_log.last_commit_us);
  if (head.last_log.to >= survey_.barrier || SIM_BROKEN(kTimeClaimedEarly))
    head.latest_us = std::max(head.latest_us, survey_us);
  return head;
}

void LogUploader::Upload() {
  if (pending_ == nullptr && buffer_->bytes() > 0)
    pending_ = std::make_shared<PendingLog>(buffer_->Take());
  if (pending_ == nullptr && !stored_head_)
    return Fail(Unavailable("no storage daemon has provided any log yet"));
  const Head head = HeadOfRound();
  const auto store = [&store = store_, &clock = clock_, &options = options_, log = pending_,
                      head]() -> Status {
    if (log != nullptr)
      RETURN_IF_ERROR(
          StoreObject(store, head.timeline.prefix() + log->first.ToString(), log->second));
    RETURN_IF_ERROR(CheckOwnership(store, clock, options, head));
    return StoreObject(store, head.timeline.head_name(), head);
  };
  jobs_.Run(store, [this, head](Status stored) {
    if (absl::IsAborted(stored)) return StandBy(stored);
    if (absl::IsResourceExhausted(stored)) return StoreHeadWithoutLog(stored);
    stored.ok() ? OnUploaded(head) : Fail(stored);
  });
}

void LogUploader::StoreHeadWithoutLog(const Status& no_space) {
  if (stored_head_ == next_head_) return Fail(no_space);
  const auto store = [&store = store_, &clock = clock_, &options = options_,
                      head = next_head_]() -> Status {
    RETURN_IF_ERROR(CheckOwnership(store, clock, options, head));
    return StoreObject(store, head.timeline.head_name(), head);
  };
  jobs_.Run(store, [this, head = next_head_, no_space](Status stored) {
    if (absl::IsAborted(stored)) return StandBy(stored);
    if (stored.ok()) stored_head_ = head;
    Fail(no_space);
  });
}

void LogUploader::OnUploaded(const Head& head) {
  CHECK(head.timeline == next_head_.timeline);
  const bool progressed = std::exchange(pending_, nullptr) != nullptr;
  if (!has_stored_log()) log::Info("started backup {}/{}", store_.url(), head.timeline.prefix());
  stored_head_ = head;
  next_head_.last_log = head.last_log;
  next_head_.latest_us = head.latest_us;
  busy_ = false;
  const bool behind = head.last_log.to < survey_.barrier;
  if (!behind) confirmed_ns_ = survey_ns_;
  if (!behind && head.earliest_us > writer_clock_.NowUs() + kClockSkewUs)
    Abandon(head.timeline, FailedPrecondition("its first export was dated by a wrong clock"));
  if (behind && !progressed) {
    // The daemons provide a batch only when they know that it is durable, which takes time.
    if (!stall_.refused_since_ms || HasTimedOut(stall_.refused_since_ms))
      error_ = Unavailable("no storage daemon provides the log after LSN {}", head.last_log.to);
    return;
  }
  if (!std::exchange(error_, OkStatus()).ok()) log::Info("the backup stores the log again");
  if (behind) UploadSoon();
}

void LogUploader::AddManifest(const TimelineId& timeline, const ManifestName& manifest) {
  if (!buffer_ || timeline != next_head_.timeline) return;
  if (next_head_.last_manifest.empty()) next_head_.earliest_us = manifest.time_us;
  next_head_.last_manifest = manifest;
  UploadSoon();
}

void LogUploader::ApplyRetention(const Head& retained) {
  if (!buffer_ || retained.timeline != next_head_.timeline) return;
  Head head = next_head_;
  head.earliest_us = std::max(head.earliest_us, retained.earliest_us);
  if (const auto& kept = retained.clocks.segments(); !kept.empty())
    head.clocks.ForgetBefore(kept.front().commit_us);
  head.SetDamage({});
  // Released times never come back, even if the pass began before they were released.
  for (const Gap& gap : retained.gaps) {
    if (gap.cause == Gap::Cause::kReleased || gap.cause == Gap::Cause::kDamaged) head.AddGap(gap);
  }
  std::erase_if(head.gaps, [&](const Gap& gap) { return gap.before_us <= head.earliest_us; });
  if (head != std::exchange(next_head_, head)) UploadSoon();
}

void LogUploader::Abandon(const TimelineId& timeline, const Status& reason) {
  if (buffer_ && timeline == next_head_.timeline) abandon_reason_ = reason;
}

}  // namespace sixfold::storage::backup
