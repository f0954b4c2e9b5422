// Parses a cluster's `backup` and `runtime_clusters` sections.
#include "core/cluster/config/address_pool.h"
#include "core/cluster/config/parse/sections.h"

namespace sixfold {

namespace {

constexpr uint64_t kMaxRetentionDays = 35;
constexpr uint64_t kDefaultBackupDiskPercent = 10;

/// Stores the number under `key` in `*value`, which is left unchanged if the key is absent.
Status ParseOptionalNumber(const YamlReader& yaml, const YamlReader::Location& parent,
                           const char* key, uint64_t min_value, uint64_t max_value,
                           uint64_t* value) {
  const auto at = yaml.Key(parent, key);
  if (!at.node.IsDefined()) return OkStatus();
  ASSIGN_OR_RETURN(*value, yaml.Number(at, min_value, max_value));
  return OkStatus();
}

Status ParseOptionalText(const YamlReader& yaml, const YamlReader::Location& parent,
                         const char* key, std::string_view what, std::string* value) {
  if (!yaml.Key(parent, key).node.IsDefined()) return OkStatus();
  ASSIGN_OR_RETURN(*value, yaml.Text(parent, key, what));
  return OkStatus();
}

StatusOr<std::string> ParseBackupUrl(const YamlReader& yaml, const YamlReader::Location& backup) {
  constexpr std::string_view kWhat = "s3://bucket/prefix or the absolute path of a directory";
  ASSIGN_OR_RETURN(std::string url, yaml.Text(backup, "url", kWhat));
  while (url.ends_with('/')) url.pop_back();
  if (url.starts_with('/')) url.insert(0, "file://");
  if (url.starts_with("s3://") && url.contains('@'))
    return yaml.Error(yaml.Key(backup, "url"), "must not contain credentials; use the aws section");
  if (url.starts_with("file:///") || (url.starts_with("s3://") && url[5] != '/')) return url;
  return yaml.Expected(yaml.Key(backup, "url"), kWhat);
}

Status ParseBackup(const YamlReader& yaml, const YamlReader::Location& location,
                   BackupConfig* backup) {
  RETURN_IF_ERROR(yaml.CheckMap(
      location, {"enabled", "url", "retention_days", "max_disk_percent", "verify_interval_s"}));
  if (yaml.Key(location, "url").node.IsDefined()) {
    ASSIGN_OR_RETURN(backup->url, ParseBackupUrl(yaml, location));
    backup->max_disk_percent = 0;
  }
  RETURN_IF_ERROR(ParseOptionalNumber(yaml, location, "retention_days", 1, kMaxRetentionDays,
                                      &backup->retention_days));
  RETURN_IF_ERROR(
      ParseOptionalNumber(yaml, location, "max_disk_percent", 0, 100, &backup->max_disk_percent));
  RETURN_IF_ERROR(ParseOptionalNumber(yaml, location, "verify_interval_s", 0, UINT32_MAX,
                                      &backup->verify_interval_s));
  bool enabled = true;
  if (const auto at = yaml.Key(location, "enabled"); at.node.IsDefined()) {
    ASSIGN_OR_RETURN(enabled, yaml.Bool(at));
  }
  if (enabled && backup->url.empty())
    return yaml.Missing(location, "url", "a backup location that all hosts can reach");
  if (backup->max_disk_percent != 0 && backup->url.starts_with("s3://"))
    return yaml.Error(yaml.Key(location, "max_disk_percent"), "applies only to a directory");
  if (!enabled) backup->url.clear();
  return OkStatus();
}

Status ParseRuntimeClusters(const YamlReader& yaml, const YamlReader::Location& location,
                            RuntimeClustersConfig* pool) {
  RETURN_IF_ERROR(yaml.CheckMap(location, {"address_pool", "port", "first_internal_port"}));
  constexpr std::string_view kRange = "a unicast IPv4 network such as 127.6.0.0/16 (/8 to /32)";
  RETURN_IF_ERROR(ParseOptionalText(yaml, location, "address_pool", kRange, &pool->address_pool));
  if (pool->address_pool != kPortPool && !AddressPool::Parse(pool->address_pool))
    return yaml.Expected(yaml.Key(location, "address_pool"), kRange);
  RETURN_IF_ERROR(ParseOptionalNumber(yaml, location, "port", 1, UINT16_MAX, &pool->port));
  return ParseOptionalNumber(yaml, location, "first_internal_port", 1, UINT16_MAX,
                             &pool->first_internal_port);
}

}  // namespace

Status ParseBackupSections(const YamlReader& yaml, const YamlReader::Location& location,
                           ClusterConfig* cluster) {
  if (!cluster->is_multi_host()) {
    cluster->backup.url = fmt::format("file://{}/backup", cluster->data_dir);
    cluster->backup.max_disk_percent = kDefaultBackupDiskPercent;
  }
  if (const auto at = yaml.Key(location, "backup"); at.node.IsDefined())
    RETURN_IF_ERROR(ParseBackup(yaml, at, &cluster->backup));
  if (const auto at = yaml.Key(location, "runtime_clusters"); at.node.IsDefined())
    RETURN_IF_ERROR(ParseRuntimeClusters(yaml, at, &cluster->runtime_clusters));
  if (const auto at = yaml.Key(location, "deletion_protection"); at.node.IsDefined()) {
    ASSIGN_OR_RETURN(cluster->deletion_protection, yaml.Bool(at));
  }
  return OkStatus();
}

}  // namespace sixfold
