#include "core/control/cluster/backup/backup_settings.h"

#include "core/base/checksum.h"

namespace sixfold::control {
namespace {

/// Returns the settings that lead to the master key, or an empty string if there is none.
std::string MasterKeySettings(const ClusterConfig& config) {
  const EncryptionConfig& key = config.encryption;
  if (!key.enabled()) return "";
  const auto kms = config.aws.endpoints.find("kms");
  return fmt::format("\n{}\n{}\n{}\n{}\n{}\n{}\n{}", key.key_file, key.kms_key, key.vault_key,
                     key.vault_address, key.vault_token_file, key.vault_mount,
                     kms == config.aws.endpoints.end() ? config.aws.endpoint : kms->second);
}

}  // namespace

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

}  // namespace sixfold::control
