#include "storage/backup/upload/continuous_backup.h"

#include <algorithm>

#include "core/base/log.h"
#include "storage/backup/catalog/recovery_points.h"

namespace sixfold::storage::backup {

namespace {

constexpr uint64_t kBackupTickUs = 25'000;
constexpr uint64_t kIdleBackupTickUs = 250'000;
constexpr uint64_t kRetentionRetryFactor = 5;  // A multiple of BackupOptions::retry_delay_ms.

}  // namespace

ContinuousBackup::ContinuousBackup(const Dependencies& dependencies, BackupOptions options)
    : with_(dependencies),
      options_(std::move(options)),
      store_(with_.store, options_),
      log_worker_(with_.make_worker()),
      bulk_worker_(with_.make_worker()),
      source_(with_.network, with_.clock, options_.cluster_id, options_.storage_addresses),
      uploader_(with_.clock, with_.random, options_, source_, store_, *log_worker_),
      scrubber_(with_.clock, with_.random, options_, store_, *bulk_worker_),
      jobs_(*bulk_worker_) {
  ScheduleTick();
}

void ContinuousBackup::ScheduleTick() {
  const uint64_t now_ms = with_.clock.MonotonicMillis();
  const bool busy = exporter_ != nullptr || flushed_ != nullptr || pass_.running;
  const uint64_t idle_ms = busy ? 0 : std::max(uploader_.idle_until_ms(), now_ms) - now_ms;
  tick_ = with_.loop.After(std::clamp(idle_ms * 1000, kBackupTickUs, kIdleBackupTickUs), [this] {
    Tick();
    ScheduleTick();
  });
}

void ContinuousBackup::Tick() {
  source_.Tick();
  uploader_.Tick();
  if (source_.volume().IsNil()) return;
  const Head* const head = uploader_.head();
  if (exporter_ != nullptr && (head == nullptr || head->timeline != exporter_->timeline()))
    exporter_.reset();
  if (head != nullptr) TickExport(*head);
  if (head != nullptr && !head->last_manifest.empty()) TickDamageCheck(*head);
  if (exporter_ == nullptr) store_.ForgetRefusedChunk();
  TickRetention();
  store_.set_log_limit(CurrentLogLimit());
  if (flushed_ != nullptr && uploader_.confirmed_ns() > flush_ns_)
    std::exchange(flushed_, nullptr)();
}

bool ContinuousBackup::ExportWaitsForLog() const {
  return exporter_ != nullptr && exporter_->covers_all_keys() && !exporter_->result();
}

LogLimit ContinuousBackup::CurrentLogLimit() const {
  const bool completes_export = ExportWaitsForLog() && !exporter_->measures_only() &&
                                !exporter_->IsReachedBy(*uploader_.head());
  return completes_export ? LogLimit::kAllRoom : LogLimit::kLeaveExportReserve;
}

/// The data may have grown by as much as the log has since the exported checkpoint.
uint64_t ContinuousBackup::NewTimelineBytes() const {
  return shortage_.bytes + (std::max(uploader_.volume_end(), shortage_.lsn) - shortage_.lsn);
}

bool ContinuousBackup::MeasuredExportFits(uint64_t other_bytes) const {
  return FitsWithLog(NewTimelineBytes() + other_bytes, store_.last_space().limit_bytes());
}

/// A new timeline starts at the last checkpoint, so it needs space only for one export.
bool ContinuousBackup::ExportNeedsMoreSpace(const RetentionResult& result) {
  if (exporter_ == nullptr) return false;
  const LocationSpace space = store_.last_space();
  const uint64_t wanted = std::max(exporter_->measured_bytes(), store_.refused_bytes());
  const bool stuck = !result.frees_space && space.used_bytes >= pass_.used_bytes &&
                     space.room_bytes < static_cast<int64_t>(wanted);
  if (!stuck) {
    exporter_->ResumeStoring();
    return false;
  }
  const bool measures = exporter_->measures_only();
  if (absl::IsResourceExhausted(exporter_->error())) exporter_->MeasureOnly();
  if (!ExportWaitsForLog() || !(measures || store_.refuses_log())) return false;
  shortage_.bytes = result.pinned_bytes + exporter_->stored_bytes();
  shortage_.lsn = exporter_->lowest_lsn();
  if (MeasuredExportFits()) return true;
  const bool may_fit = FitsWithLog(shortage_.bytes, space.limit_bytes());
  // If damage has left the timeline without a restorable time, an attempt risks nothing.
  if (may_fit && result.current && !result.current->restorable())
    uploader_.Abandon(result.current->timeline, Corrupt("its exports are damaged"));
  // A later checkpoint may have grown less than its log, or the operator may have deleted rows.
  if (may_fit || exporter_->idle_ms() >= options_.retention_interval_ms) exporter_.reset();
  return false;
}

void ContinuousBackup::Escalate(const Head& head, const RetentionResult& result) {
  const uint64_t log_bytes =
      std::max(exporter_->highest_lsn(), head.last_log.to) - head.last_log.to;
  const uint64_t missing_bytes =
      std::max(exporter_->measured_bytes() + log_bytes, store_.refused_bytes());
  const int64_t possible_room =
      store_.last_space().room_bytes + static_cast<int64_t>(result.releasable_bytes);
  if (shortage_.level == Shortage::kOrdinary && !MeasuredExportFits(result.releasable_bytes) &&
      possible_room >= static_cast<int64_t>(missing_bytes)) {
    shortage_.level = Shortage::kOldPoint;
    return exporter_->ResumeStoring();
  }
  shortage_.level = Shortage::kLastExport;
  uploader_.Abandon(head.timeline, ResourceExhausted("{} has no space for the log", store_.url()));
}

bool ContinuousBackup::IsExportDue(const Head& head) const {
  const ManifestName& last = head.last_manifest;
  // The first export needs either the start of the log or the rows of a checkpoint.
  if (last.empty()) return !head.last_log.empty() || uploader_.checkpoint_lsn() != Lsn();
  const bool examined = pass_.examined == std::pair(head.timeline, last);
  if (examined && !pass_.result.export_damage.ok()) return true;
  if (uploader_.checkpoint_lsn() <= last.lsn) return false;  // It would hold the same rows.
  const int64_t age_ms = (uploader_.writer_clock().NowUs() - last.time_us) / 1000;
  if (age_ms >= static_cast<int64_t>(options_.export_interval_ms)) return true;
  if (!examined) return false;
  return pass_.result.wants_export ||
         uploader_.checkpoint_lsn() - last.lsn >=
             std::max(options_.export_log_bytes, pass_.result.export_bytes);
}

void ContinuousBackup::TickExport(const Head& head) {
  if (exporter_ == nullptr) {
    if (!IsExportDue(head)) return;
    const bool urgent =
        head.last_manifest.empty() || pass_.result.wants_export || !pass_.result.export_damage.ok();
    exporter_ = std::make_unique<RowExporter>(
        RowExporter::Dependencies{with_.clock, uploader_.writer_clock(), with_.random, options_,
                                  source_, store_, *bulk_worker_},
        head, /*throttled=*/!urgent);
  }
  if (absl::IsDataLoss(exporter_->error()))
    return uploader_.Abandon(head.timeline, exporter_->error());
  exporter_->Tick(head);
  if (!exporter_->result()) return;
  if (head.last_manifest != *exporter_->result())
    return uploader_.AddManifest(head.timeline, *exporter_->result());
  exporter_.reset();
  shortage_.level = Shortage::kOrdinary;
}

void ContinuousBackup::TickDamageCheck(const Head& head) {
  if (head.timeline != damage_.timeline) damage_.error = OkStatus();
  scrubber_.Tick(source_.volume());
  damage_.suspected |= scrubber_.TakeFoundDamage();
  if (options_.damage_check_interval_ms == 0 ||
      with_.clock.MonotonicMillis() < damage_.next_check_ms)
    return;
  damage_.next_check_ms = UINT64_MAX;
  jobs_.Run([&store = store_, id = head.timeline] { return ListSignsOfDamage(store, id); },
            [this](StatusOr<std::set<std::string>> signs) {
              if (signs.ok()) damage_.suspected |= *signs != std::exchange(damage_.signs, *signs);
              damage_.next_check_ms =
                  with_.clock.MonotonicMillis() + options_.damage_check_interval_ms;
            });
}

void ContinuousBackup::TickRetention() {
  if (pass_.running) return;
  std::optional<Head> head;
  if (uploader_.head() != nullptr) head = *uploader_.head();
  std::pair<TimelineId, ManifestName> current;
  if (head) current = {head->timeline, head->last_manifest};
  const int64_t reached_us = uploader_.writer_clock().ReachedUs();
  if (pass_.finished_ms) {
    const uint64_t idle_ms = with_.clock.MonotonicMillis() - *pass_.finished_ms;
    if (!pass_.error.ok() && idle_ms < kRetentionRetryFactor * options_.retry_delay_ms) return;
    const bool watches_space = store_.last_space().watched() || store_.refused_bytes() != 0;
    // The first batch after a pause of the cluster shows how much time has passed.
    const bool leaped = (reached_us - pass_.reached_us) / 1000 >=
                        static_cast<int64_t>(idle_ms + options_.retention_interval_ms);
    const bool due = leaped || !pass_.error.ok() || current != pass_.examined ||
                     damage_.suspected || idle_ms >= options_.retention_interval_ms ||
                     (idle_ms >= options_.low_space_interval_ms && watches_space);
    if (!due) return;
  }
  if (retention_ == nullptr)
    retention_ = std::make_unique<Retention>(with_.clock, options_, store_, source_.volume());
  if (!MeasuredExportFits()) shortage_.level = Shortage::kOrdinary;
  pass_.running = true;
  pass_.reached_us = reached_us;
  damage_.suspected = false;
  pass_.used_bytes = store_.used_bytes();
  jobs_.Run([retention = retention_.get(),
             request = RetentionRequest{head, uploader_.Claim(), shortage_.level, reached_us,
                                        NewTimelineBytes()}] { return retention->Run(request); },
            [this, head, current](StatusOr<RetentionResult> result) {
              pass_.running = false;
              pass_.finished_ms = with_.clock.MonotonicMillis();
              if (!result.ok() && pass_.error.ok())
                log::Warning("cannot delete expired backups, retrying: {}",
                             MessageOf(result.status()));
              pass_.error = result.status();
              if (!result.ok()) return;
              pass_.examined = current;
              OnRetention(head, *std::move(result));
            });
}

void ContinuousBackup::OnRetention(const std::optional<Head>& head, RetentionResult result) {
  pass_.written_bytes = store_.written_bytes();
  if (head && ExportNeedsMoreSpace(result)) Escalate(*head, result);
  if (result.current) uploader_.ApplyRetention(*result.current);
  if (head && !result.timeline_damage.ok()) {
    uploader_.Abandon(head->timeline, result.timeline_damage);
    damage_.timeline = head->timeline;
    damage_.error =
        Corrupt("{}; a new full backup is being taken", MessageOf(result.timeline_damage));
  }
  // A volume has no rows to export before its first checkpoint.
  const bool lacks_rows = !result.export_damage.ok() && uploader_.checkpoint_lsn() == Lsn();
  if ((lacks_rows || (result.wants_export && exporter_ == nullptr)) &&
      options_.request_checkpoint != nullptr)
    options_.request_checkpoint();
  pass_.result = std::move(result);
}

void ContinuousBackup::Flush(std::function<void()> done) {
  flush_ns_ = with_.clock.MonotonicNanos();
  flushed_ = std::move(done);
  uploader_.UploadSoon();
  ScheduleTick();
}

const PendingDeletions& ContinuousBackup::pending_deletions() const {
  const bool has_result = pass_.finished_ms && pass_.error.ok();
  return has_result ? pass_.result.pending_deletions : options_.pending_deletions;
}

void ContinuousBackup::DescribeTimes(const std::vector<Head>& heads, BackupStatus* status) const {
  const TimeMap times = TimeMapOf(heads, with_.clock.WallMicros());
  status->intervals = times.SafePeriods();
  // The times that a clock showed while it was ahead become ambiguous when it reaches them again.
  std::erase_if(status->intervals,
                [&](const Period& each) { return each.from_us > times.present_us(); });
  status->repeats_us = times.RemainingRepetitionUs();
  if (uploader_.head() != nullptr) status->skew_us = uploader_.writer_clock().SkewUs();
}

void ContinuousBackup::DescribeReleases(const std::vector<Head>& heads,
                                        BackupStatus* status) const {
  const int64_t now_us = uploader_.writer_clock().NowUs();
  bool lost_start = false, is_first = true;
  for (const Head& head : heads) {
    if (head.last_manifest.empty()) continue;
    for (const Gap& gap : head.gaps) {
      if (gap.cause != Gap::Cause::kReleased || gap.after_us >= head.latest_us) continue;
      status->shortened |= std::min(gap.before_us, head.latest_us) > now_us - options_.retention_us;
      lost_start |= is_first && gap.Contains(head.earliest_us);
    }
    is_first = false;
  }
  const auto oldest = std::ranges::find_if(heads, &Head::restorable);
  status->lost_old_point = lost_start && status->shortened &&
                           (oldest == heads.end() ||
                            oldest->Periods().front().from_us > now_us - options_.old_point_age_us);
}

BackupStatus ContinuousBackup::status() const {
  BackupStatus status;
  const Head* const head =
      uploader_.head() != nullptr ? uploader_.head() : uploader_.foreign_head();
  std::vector<Head> heads = pass_.result.earlier_timelines;
  if (head != nullptr) {
    std::erase_if(heads, [head](const Head& each) { return each.timeline == head->timeline; });
    heads.push_back(*head);
  }
  DescribeTimes(heads, &status);
  DescribeReleases(heads, &status);
  status.exceeds_share = store_.last_space().exceeds_share;
  status.low_on_space = store_.last_space().low();
  status.scrubbed_us = scrubber_.finished_us();
  status.damage = pass_.result.period_damage;
  status.damage.Update(scrubber_.snapshot_damage());
  status.damage.Update(pass_.result.export_damage);
  if (head != nullptr) status.uploaded_lsn = head->last_log.to;
  status.stored_bytes = pass_.result.volume_bytes + store_.written_bytes() - pass_.written_bytes;
  status.exporting = exporter_ != nullptr;
  const int64_t cutoff_us = with_.clock.WallMicros() - options_.retention_us;
  if (uploader_.gap_us() > cutoff_us) status.gap_us = uploader_.gap_us();
  const uint64_t unconfirmed_ns = with_.clock.MonotonicNanos() - uploader_.confirmed_ns();
  status.confirmed_us = with_.clock.WallMicros() - static_cast<int64_t>(unconfirmed_ns / 1000);
  if (uploader_.head() != nullptr) status.uploader = uploader_.head()->uploader;
  status.stands_by = uploader_.stands_by();
  status.displaced = uploader_.is_displaced();
  status.error = uploader_.error();
  if (exporter_ != nullptr) status.error.Update(exporter_->error());
  status.error.Update(pass_.error);
  status.error.Update(damage_.error);
  return status;
}

}  // namespace sixfold::storage::backup
