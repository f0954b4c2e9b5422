#include "core/control/supervisor/backup_process.h"

#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "core/base/checksum.h"
#include "core/cluster/topology/instance_status.h"

namespace sixfold::control {
namespace {

constexpr std::string_view kBackupSettingsKey = "backup/settings";
constexpr uint64_t kMinBackupRestartDelayMs = 100;
constexpr uint64_t kMaxBackupRestartDelayMs = 10'000;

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

BackupProcess::BackupProcess(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                             ControlState& state, ProcessSpec spec)
    : loop_(loop), clock_(clock), config_(config), state_(state), spec_(std::move(spec)) {}

void BackupProcess::Adopt(const std::optional<ProcessIdentity>& recorded) {
  if (!recorded || !topology::ProcessAlive(recorded->pid, recorded->start_time)) return;
  const auto stored = state_.Get(kBackupSettingsKey);
  started_with_ = stored.ok() ? stored->value_or("") : "";
  wanted_ = true;
  StartChild(recorded);
}

void BackupProcess::Reconcile(bool wanted) {
  wanted_ = wanted;
  if (retiring_ && child_->running()) return;
  if (std::exchange(retiring_, false)) child_.reset();
  if (child_ != nullptr) {
    if (!wanted || started_with_ != BackupSettingsChecksum(config_)) RetireChild();
    return;
  }
  failure_.clear();
  if (!wanted) return;
  if (const std::string& program = spec_.arguments[0]; ::access(program.c_str(), X_OK) != 0) {
    failure_ = fmt::format("cannot run {}: {}", program, std::strerror(errno));
    return;
  }
  started_with_ = BackupSettingsChecksum(config_);
  // If this write fails, the next sixfoldd merely replaces the process instead of keeping it.
  (void)state_.Put(kBackupSettingsKey, started_with_);
  StartChild(std::nullopt);
}

void BackupProcess::StartChild(const std::optional<ProcessIdentity>& recorded) {
  child_settings_ = config_.settings;
  child_settings_.restart_delay_ms_min = kMinBackupRestartDelayMs;
  child_settings_.restart_delay_ms_max = kMaxBackupRestartDelayMs;
  child_ = std::make_unique<Supervised>(
      loop_, clock_, state_, child_settings_, kName, [this] { return spec_; },
      Supervised::Events{[](bool) {}, [this](const ProcessEnd& end) { OnExit(end); }});
  child_->Start(recorded);
}

void BackupProcess::RetireChild() {
  retiring_ = true;
  child_->Stop([this] {
    if (stopped_) std::exchange(stopped_, nullptr)();
  });
}

void BackupProcess::OnExit(const ProcessEnd& end) {
  if (retiring_) return;
  ++restarts_;
  failure_ = fmt::format("{} exited ({}); see {}", kName, end.ToString(), spec_.log_file);
}

void BackupProcess::Stop(std::function<void()> done) {
  wanted_ = false;
  failure_.clear();
  if (child_ == nullptr || (retiring_ && !child_->running())) return done();
  stopped_ = std::move(done);
  if (!retiring_) RetireChild();
}

void BackupProcess::Replace() {
  if (child_ != nullptr && !retiring_) RetireChild();
}

void BackupProcess::Kill() {
  if (child_ != nullptr) child_->Kill();
}

}  // namespace sixfold::control
