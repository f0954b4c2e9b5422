#include "core/control/cluster/backup/backup_monitor.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/peers/topology_store.h"
#include "core/control/host/supervisor/process_table.h"
#include "core/control/monitoring/events/event_history.h"

namespace sixfold::control {
namespace {

constexpr std::string_view kVerificationKey = "backup/verification";
constexpr std::string_view kBackupSettingsKey = "backup/settings";
constexpr uint64_t kBackupRefreshMs = 100;
constexpr uint64_t kBackupSilenceLimitMs = 15'000;

/// Returns the settings that lead to the master key, or an empty string if there is none.
std::string MasterKeySettings(const ClusterConfig& config) {
  const EncryptionConfig& key = config.encryption;
  if (!key.enabled()) return "";
  const auto kms = config.aws.endpoints.find("kms");
  return fmt::format("\n{}\n{}\n{}\n{}\n{}\n{}\n{}", key.key_file, key.kms_key, key.vault_key,
                     key.vault_address, key.vault_token_file, key.vault_mount,
                     kms == config.aws.endpoints.end() ? config.aws.endpoint : kms->second);
}

/// Returns a checksum of everything in the configuration that the continuous backup depends on.
std::string BackupSettingsChecksum(const ClusterConfig& config) {
  const AwsConfig& aws = config.aws;
  const std::string& endpoint =
      aws.endpoints.contains("s3") ? aws.endpoints.at("s3") : aws.endpoint;
  return std::to_string(Checksum64(
      fmt::format("{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}", config.backup.url,
                  config.backup.retention_days, config.backup.max_disk_percent,
                  config.settings.backup_interval_ms, config.settings.backup_export_interval_s,
                  endpoint, aws.region, aws.access_key, aws.secret_key) +
      fmt::format("\n{}\n{}", config.settings.scrub_interval_ms,
                  config.settings.scrub_bytes_per_s) +
      MasterKeySettings(config)));
}

}  // namespace

BackupMonitor::BackupMonitor(const Dependencies& dependencies)
    : parts_(dependencies),
      process_(dependencies.processes.Add(
          ProcessKind::kBackup, "",
          {.complete_spec = [this](const Supervised&, ProcessSpec*) { RecordSettings(); }})),
      started_with_(parts_.state.Get(kBackupSettingsKey).value_or(std::nullopt).value_or("")) {
  process_.AdoptIfRunning();
  if (const auto stored = parts_.state.Get(kVerificationKey); stored.ok() && stored->has_value()) {
    if (auto parsed = ParseStruct<BackupVerification>(**stored, ""); parsed.ok())
      verification_ = *std::move(parsed);
  }
  Refresh(parts_.clock.MonotonicMillis());
}

void BackupMonitor::RecordSettings() {
  const std::string checksum = BackupSettingsChecksum(parts_.config);
  // If this write fails, the next sixfoldd merely replaces the process instead of keeping it.
  if (std::exchange(started_with_, checksum) != checksum)
    parts_.state.PutLater(kBackupSettingsKey, checksum);
}

bool BackupMonitor::runs_here() const { return process_.wanted(); }

bool BackupMonitor::ShouldRunHere() const {
  if (!parts_.config.backup.enabled()) return false;
  const std::string leader = parts_.store.leader();
  return parts_.store.is_leader() ||
         (runs_here() && (leader.empty() || leader == parts_.config.this_host));
}

void BackupMonitor::Poll(bool volume_ready, uint64_t now_ms) {
  process_.SetWanted((volume_ready || runs_here()) && ShouldRunHere());
  if (runs_here() && started_with_ != BackupSettingsChecksum(parts_.config)) process_.Replace();
  const bool process_changed = runs_here() && process_.pid() != status_.pid;
  if (now_ms < next_refresh_ms_ && !process_changed) return;
  next_refresh_ms_ = now_ms + kBackupRefreshMs;
  Refresh(now_ms);
  LogChangedWarnings();
}

Status BackupMonitor::CheckCoversTime(int64_t time_us) {
  if (!parts_.config.backup.enabled()) return OkStatus();
  ReadLocalStatus(parts_.clock.MonotonicMillis());
  if (status_.intervals.empty() || status_.confirmed_us < time_us)
    return Unavailable("the backup does not have the last commits yet");
  return OkStatus();
}

JsonObject BackupMonitor::SaveReport() const { return JsonObject::Of(status_); }

void BackupMonitor::RestoreReport(const JsonObject& report) {
  if (auto status = report.As<BackupStatus>(""); status.ok() && status->url == status_.url) {
    status_ = *std::move(status);
  } else if (status_.enabled()) {
    ReadLocalStatus(parts_.clock.MonotonicMillis());
  }
}

void BackupMonitor::SetPaused(bool paused) {
  heard_ms_ = parts_.clock.MonotonicMillis();
  unchanged_until_us_ =
      paused ? INT64_MAX : std::min(unchanged_until_us_, parts_.clock.WallMicros());
}

void BackupMonitor::Refresh(uint64_t now_ms) {
  if (status_.url != parts_.config.backup.url) {
    status_ = {{parts_.config.backup.url}};
    heard_ms_ = now_ms;
  }
  if (!status_.enabled()) return;
  if (runs_here()) ReadLocalStatus(now_ms);
  ReadPeerReports(now_ms);
}

void BackupMonitor::ReadLocalStatus(uint64_t now_ms) {
  if (process_.pid() != status_.pid || status_.host != parts_.config.this_host) {
    local_since_us_ = parts_.clock.WallMicros();
    heard_ms_ = now_ms;
  }
  local_since_us_ = std::min(local_since_us_, parts_.clock.WallMicros());  // The clock may go back.
  auto read = ParseReply<BackupStatus>(ReadTextFile(parts_.config.BackupStatusFile()), "");
  // An earlier process on this host may have left a file that is older than another host's report.
  if (read.ok() && read->url == status_.url && read->updated_us != status_.updated_us &&
      read->updated_us >= std::min(local_since_us_, status_.updated_us)) {
    if (read->updated_us > local_since_us_) local_since_us_ = 0;  // The process has reported.
    // A process that has not been able to read the location knows less than its predecessor did.
    if (read->uploaded_lsn == 0 && read->intervals.empty()) read->intervals = status_.intervals;
    if (read->foreign) read->intervals.clear();  // The owner may let them expire.
    status_ = *std::move(read);
    heard_ms_ = now_ms;
  }
  status_.host = parts_.config.this_host;
  status_.pid = process_.pid();
  status_.restarts = process_.restarts();
  if (status_.pid == 0 || local_since_us_ != 0) status_.error = process_.failure();
  if (status_.pid != 0 && now_ms - heard_ms_ > kBackupSilenceLimitMs)
    status_.error = fmt::format("{} has not reported its status for {} s; see {}", process_.name(),
                                (now_ms - heard_ms_) / 1000, parts_.config.LogFile("backup", ""));
}

void BackupMonitor::ReadPeerReports(uint64_t now_ms) {
  if (!parts_.config.is_multi_host()) return;
  std::optional<BackupStatus> found;
  for (const HostConfig& host : parts_.config.hosts) {
    const HostReport* report =
        host.name == parts_.config.this_host ? nullptr : parts_.peers.report(host.name);
    if (report == nullptr) continue;
    auto status = report->backup.As<BackupStatus>("");
    if (!status.ok()) continue;
    if (status->verification) RecordVerification(*status->verification);
    if (status->url == status_.url && (!found || report->is_leader)) found = *std::move(status);
  }
  if (runs_here()) return;
  if (found) {
    status_ = *std::move(found);
    heard_ms_ = now_ms;
    return;
  }
  status_.pid = 0;
  if (now_ms - heard_ms_ > kBackupSilenceLimitMs)
    status_.error = fmt::format(
        "no reachable host is backing up to {}; check that there is a leader and that all hosts "
        "have the same backup section",
        status_.url);
}

BackupStatus BackupMonitor::Describe() const {
  if (!parts_.config.backup.enabled()) return {};
  BackupStatus status =
      status_.url == parts_.config.backup.url ? status_ : BackupStatus{{parts_.config.backup.url}};
  status.retention_days = parts_.config.backup.retention_days;
  status.verify_interval_s = parts_.config.backup.verify_interval_s;
  if (!status.intervals.empty() && status.repeats_us == 0)
    status.intervals.back().to_us = std::max(
        status.latest_restorable_us(), std::min(unchanged_until_us_, parts_.clock.WallMicros()));
  status.MeasureLag(parts_.clock.WallMicros());
  const auto interval_us = static_cast<int64_t>(parts_.config.settings.backup_interval_ms) * 1000;
  status.lagging = status.lag_us > kMaxBackupLagUs + interval_us;
  status.verification =
      verification_ && verification_->url == status.url ? verification_ : std::nullopt;
  return status;
}

JsonObject BackupMonitor::EncodeReport() const {
  BackupStatus report = runs_here() ? status_ : BackupStatus();
  report.verification = verification_;
  return JsonObject::Of(report);
}

void BackupMonitor::RecordVerification(const BackupVerification& verification) {
  if (verification_ && verification_->finished_us >= verification.finished_us) return;
  verification_ = verification;
  if (const Status stored = parts_.state.Put(kVerificationKey, EncodeStruct(verification));
      !stored.ok())
    log::Warning("cannot store the result of the backup's verification: {}", MessageOf(stored));
}

void BackupMonitor::LogChangedWarnings() {
  const BackupStatus status = Describe();
  std::set<std::string> kinds;
  for (const auto& [kind, text] : status.Warnings()) {
    kinds.insert(kind);
    if (logged_warnings_.contains(kind)) continue;
    log::Warning("{}", text);
    parts_.events.RecordCluster(parts_.config.id, EventCategory::kBackup, text);
  }
  if (status.state() == "ok" &&
      (logged_warnings_.contains("error") || logged_warnings_.contains("lag"))) {
    log::Info("the backup is up to date again");
    parts_.events.RecordCluster(parts_.config.id, EventCategory::kBackup,
                                "The backup is up to date again.");
  }
  logged_warnings_ = std::move(kinds);
}

}  // namespace sixfold::control
