#include "storage/backup/upload/continuous_backup.h"

#include <algorithm>

#include "core/base/log.h"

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
  if (head != nullptr && head->restorable()) TickDamageCheck(*head);
  TickRetention();
  store_.set_reserves_for_export(!ExportWaitsForLog() || exporter_->measures_only());
  if (flushed_ != nullptr && uploader_.confirmed_ns() > flush_ns_)
    std::exchange(flushed_, nullptr)();
}

bool ContinuousBackup::ExportWaitsForLog() const {
  return exporter_ != nullptr && exporter_->covers_all_keys() && !exporter_->result();
}

/// A new timeline starts at the last checkpoint, so it needs space only for one export.
bool ContinuousBackup::MustStartOver(const RetentionResult& result) {
  if (exporter_ == nullptr) return false;
  const bool stuck = store_.limit_bytes() == options_.limit_bytes && !result.shortened &&
                     !result.frees_space && store_.used_bytes() >= pass_.used_bytes;
  if (exporter_->measures_only() &&
      (!stuck || exporter_->idle_ms() >= options_.retention_interval_ms)) {
    exporter_.reset();
    return false;
  }
  if (!stuck) return false;
  if (absl::IsResourceExhausted(exporter_->error())) exporter_->MeasureOnly();
  if (!ExportWaitsForLog() || !(exporter_->measures_only() || store_.exhausted())) return false;
  const uint64_t bytes = result.pinned_bytes + exporter_->stored_bytes();
  if (IsLowOnSpace(bytes, options_.limit_bytes)) return false;
  // The data may have grown by as much as the log has since the exported checkpoint.
  const Lsn exported = exporter_->lowest_lsn();
  const uint64_t growth = std::max(uploader_.volume_end(), exported) - exported;
  if (!IsLowOnSpace(bytes + growth, options_.limit_bytes)) return true;
  exporter_.reset();
  return false;
}

bool ContinuousBackup::IsExportDue(const Head& head) const {
  const ManifestName& last = head.last_manifest;
  if (last.empty()) return true;
  if (uploader_.checkpoint_lsn() <= last.lsn) return false;  // It would hold the same rows.
  const int64_t age_ms = (with_.clock.WallMicros() - last.time_us) / 1000;
  if (age_ms >= static_cast<int64_t>(options_.export_interval_ms)) return true;
  if (pass_.examined != std::pair(head.timeline, last)) return false;
  return pass_.result.wants_export ||
         uploader_.checkpoint_lsn() - last.lsn >=
             std::max(options_.export_log_bytes, pass_.result.export_bytes);
}

void ContinuousBackup::TickExport(const Head& head) {
  if (exporter_ == nullptr) {
    if (!IsExportDue(head)) return;
    const bool urgent = head.last_manifest.empty() || pass_.result.wants_export;
    exporter_ =
        std::make_unique<RowExporter>(RowExporter::Dependencies{with_.clock, with_.random, options_,
                                                                source_, store_, *bulk_worker_},
                                      head, /*throttled=*/!urgent);
  }
  if (absl::IsDataLoss(exporter_->error()))
    return uploader_.Abandon(head.timeline, exporter_->error());
  exporter_->Tick(head);
  if (!exporter_->result()) return;
  if (head.last_manifest == *exporter_->result()) return exporter_.reset();
  uploader_.AddManifest(head.timeline, *exporter_->result());
}

void ContinuousBackup::TickDamageCheck(const Head& head) {
  if (head.timeline != damage_.timeline) damage_.error = OkStatus();
  if (options_.damage_check_interval_ms == 0 ||
      with_.clock.MonotonicMillis() < damage_.next_check_ms)
    return;
  damage_.next_check_ms = UINT64_MAX;
  jobs_.Run([&store = store_, id = head.timeline] { return ShowsSignsOfDamage(store, id); },
            [this](bool suspected) {
              damage_.suspected |= suspected;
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
  if (pass_.finished_ms) {
    const uint64_t idle_ms = with_.clock.MonotonicMillis() - *pass_.finished_ms;
    if (!pass_.error.ok() && idle_ms < kRetentionRetryFactor * options_.retry_delay_ms) return;
    const bool due = !pass_.error.ok() || current != pass_.examined || damage_.suspected ||
                     idle_ms >= options_.retention_interval_ms ||
                     (idle_ms >= options_.low_space_interval_ms &&
                      IsSpaceWatched(store_.used_bytes(), store_.limit_bytes()));
    if (!due) return;
  }
  if (retention_ == nullptr)
    retention_ = std::make_unique<Retention>(with_.clock, options_, store_, source_.volume());
  pass_.running = true;
  damage_.suspected = false;
  pass_.used_bytes = store_.used_bytes();
  jobs_.Run(
      [retention = retention_.get(), head, now_us = with_.clock.WallMicros()] {
        return retention->Run(head ? &*head : nullptr, now_us);
      },
      [this, head, current](StatusOr<RetentionResult> result) {
        pass_.running = false;
        pass_.finished_ms = with_.clock.MonotonicMillis();
        if (!result.ok() && pass_.error.ok())
          log::Warning("cannot delete expired backups, retrying: {}", MessageOf(result.status()));
        pass_.error = result.status();
        if (!result.ok()) return;
        pass_.examined = current;
        OnRetention(head, *std::move(result));
      });
}

void ContinuousBackup::OnRetention(const std::optional<Head>& head, RetentionResult result) {
  pass_.written_bytes = store_.written_bytes();
  if (head && MustStartOver(result)) {
    uploader_.Discard(head->timeline,
                      ResourceExhausted("{} has no space for the log", store_.url()));
    result.shortened = true;
  }
  if (result.shortened) {
    if (pass_.shortened_us == 0) {
      log::Warning(
          "{} is nearly full, so the backup no longer covers the retention period; raise "
          "backup.max_disk_percent or set backup.url",
          store_.url());
    }
    pass_.shortened_us = with_.clock.WallMicros();
  }
  if (head) uploader_.ExpireBefore(head->timeline, result.earliest_us);
  if (head && !result.damage.ok()) {
    uploader_.Abandon(head->timeline, result.damage);
    damage_.timeline = head->timeline;
    damage_.error = Corrupt("{}; a new full backup is being taken", MessageOf(result.damage));
  }
  if (result.wants_export && exporter_ == nullptr && options_.request_checkpoint != nullptr)
    options_.request_checkpoint();
  pass_.result = std::move(result);
}

void ContinuousBackup::Flush(std::function<void()> done) {
  flush_ns_ = with_.clock.MonotonicNanos();
  flushed_ = std::move(done);
  uploader_.UploadSoon();
  ScheduleTick();
}

BackupStatus ContinuousBackup::status() const {
  BackupStatus status;
  const Head* const head =
      uploader_.head() != nullptr ? uploader_.head() : uploader_.foreign_head();
  for (const Head& earlier : pass_.result.earlier_timelines) {
    if (pass_.result.lost_timelines.contains(earlier.timeline)) continue;
    if (earlier.restorable() && (head == nullptr || earlier.timeline != head->timeline))
      status.timelines.push_back(earlier);
  }
  if (head != nullptr && head->restorable()) status.timelines.push_back(*head);
  if (head != nullptr) status.uploaded_lsn = head->last_log.to;
  status.stored_bytes = pass_.result.volume_bytes + store_.written_bytes() - pass_.written_bytes;
  status.exporting = exporter_ != nullptr;
  const int64_t cutoff_us = with_.clock.WallMicros() - options_.retention_us;
  status.shortened = pass_.shortened_us > std::max<int64_t>(cutoff_us, 0) &&
                     (status.timelines.empty() || status.timelines[0].earliest_us > cutoff_us);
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
