#include <algorithm>
#include <iterator>

#include "core/cluster/config/parse/sections.h"

namespace sixfold {

namespace {

struct NumberSetting {
  const char* name;
  uint64_t ClusterSettings::*member;
  uint64_t min_value;
  uint64_t max_value = UINT64_MAX;
  bool dynamic = false;  // See SettingChange for this field and the next.
  bool instances = false;
};
constexpr NumberSetting kNumberSettings[] = {
    {"segment_bytes", &ClusterSettings::segment_bytes, 64 << 10, 4ull << 30},
    {"recent_bytes", &ClusterSettings::recent_bytes, 4 << 20},
    {"group_bytes", &ClusterSettings::group_bytes, 1 << 20, 10ull << 30},
    {"checkpoint_interval_ms", &ClusterSettings::checkpoint_interval_ms, 1, 600'000},
    {"checkpoint_bytes", &ClusterSettings::checkpoint_bytes, 4096},
    {"keep_log_bytes", &ClusterSettings::keep_log_bytes, 1 << 20},
    {"retain_log_bytes", &ClusterSettings::retain_log_bytes, 0},
    {"open_groups_max", &ClusterSettings::open_groups_max, 4, 900, false, true},
    {"move_bytes_per_s", &ClusterSettings::move_bytes_per_s, 1 << 10},
    {"backup_interval_ms", &ClusterSettings::backup_interval_ms, 50, 300'000, true},
    {"backup_export_interval_s", &ClusterSettings::backup_export_interval_s, 1, 86'400, true},
    {"backtrack_window_s", &ClusterSettings::backtrack_window_s, 0, 259'200, false, true},
    {"backtrack_bytes_max", &ClusterSettings::backtrack_bytes_max, 1 << 20, UINT64_MAX, false,
     true},
    {"snapshot_age_max_s", &ClusterSettings::snapshot_age_max_s, 1},
    {"read_hold_max_s", &ClusterSettings::read_hold_max_s, 1},
    {"scrub_interval_ms", &ClusterSettings::scrub_interval_ms, 0},
    {"replace_after_s", &ClusterSettings::replace_after_s, 0},
    {"scrub_bytes_per_s", &ClusterSettings::scrub_bytes_per_s, 1 << 10},
    {"quorum_loss_timeout_ms", &ClusterSettings::quorum_loss_timeout_ms, 1, UINT64_MAX, false,
     true},
    {"commit_timeout_ms", &ClusterSettings::commit_timeout_ms, 1, UINT64_MAX, false, true},
    {"workers", &ClusterSettings::workers, 0, 1024, false, true},
    {"max_connections", &ClusterSettings::max_connections, 1, 1'000'000, false, true},
    {"memory_bytes", &ClusterSettings::memory_bytes, 0, UINT64_MAX, false, true},
    {"remote_cache_bytes", &ClusterSettings::remote_cache_bytes, 0, UINT64_MAX, false, true},
    {"max_replica_lag_ms", &ClusterSettings::max_replica_lag_ms, 1, UINT64_MAX, true},
    {"wait_for_writer_ms", &ClusterSettings::wait_for_writer_ms, 0, UINT64_MAX, true},
    {"confirm_handoff_ms", &ClusterSettings::confirm_handoff_ms, 1},
    {"max_custom_endpoints", &ClusterSettings::max_custom_endpoints, 0, kMaxEndpoints, true},
    {"hang_after_ms", &ClusterSettings::hang_after_ms, 10, UINT64_MAX, true},
    {"host_timeout_ms", &ClusterSettings::host_timeout_ms, 100, UINT64_MAX, true},
    {"writer_silence_ms", &ClusterSettings::writer_silence_ms, 0, 3'600'000, true},
    {"promote_timeout_ms", &ClusterSettings::promote_timeout_ms, 1, UINT64_MAX, true},
    {"upgrade_session_timeout_ms", &ClusterSettings::upgrade_session_timeout_ms, 0, 3'600'000,
     true},
    {"stop_timeout_ms", &ClusterSettings::stop_timeout_ms, 1, UINT64_MAX, true},
    {"restart_delay_ms_min", &ClusterSettings::restart_delay_ms_min, 1, UINT64_MAX, true},
    {"restart_delay_ms_max", &ClusterSettings::restart_delay_ms_max, 1, UINT64_MAX, true},
    {"os_metrics_interval_s", &ClusterSettings::os_metrics_interval_s, 0, UINT64_MAX, true},
    {"http_request_timeout_ms", &ClusterSettings::http_request_timeout_ms, 100, 600'000, true},
};

struct BoolSetting {
  const char* name;
  bool ClusterSettings::*member;
  bool dynamic = false;
};
constexpr BoolSetting kBoolSettings[] = {
    {"direct_io", &ClusterSettings::direct_io},
    {"api_writes_config", &ClusterSettings::api_writes_config, true},
    {"supervise", &ClusterSettings::supervise, true},
    {"kill_old_writer", &ClusterSettings::kill_old_writer, true},
    {"allow_network_filesystem", &ClusterSettings::allow_network_filesystem},
};

struct DirectorySetting {
  const char* name;
  std::string ClusterSettings::*member;
  bool instances = false;
};
constexpr DirectorySetting kDirectorySettings[] = {
    {"archive_dir", &ClusterSettings::archive_dir},
    {"secure_file_priv", &ClusterSettings::secure_file_priv, true},
};

std::vector<std::string_view> SettingNames() {
  std::vector<std::string_view> names;
  for (const auto& setting : kNumberSettings) names.push_back(setting.name);
  for (const auto& setting : kBoolSettings) names.push_back(setting.name);
  names.push_back("log_level");
  names.push_back("history_seconds");
  for (const auto& setting : kDirectorySettings) names.push_back(setting.name);
  return names;
}

Status ParseLogLevel(const YamlReader& yaml, const YamlReader::Location& location,
                     std::string* level) {
  for (const char* known : {"debug", "info", "warning", "error"}) {
    if (!location.node.IsScalar() || location.node.Scalar() != known) continue;
    *level = known;
    return OkStatus();
  }
  return yaml.Expected(location, "debug, info, warning or error");
}

/// Returns true for the intervals that Aurora's Enhanced Monitoring offers.
bool IsOsMetricsInterval(uint64_t seconds) {
  constexpr uint64_t kIntervals[] = {0, 1, 5, 10, 15, 30, 60};
  return std::ranges::contains(kIntervals, seconds);
}

/// Parses the deprecated name of `backtrack_window_s`. The current name takes precedence.
Status ParseHistorySeconds(const YamlReader& yaml, const YamlReader::Location& location,
                           ClusterSettings* settings) {
  const auto at = yaml.Key(location, "history_seconds");
  if (!at.node.IsDefined()) return OkStatus();
  ASSIGN_OR_RETURN(settings->backtrack_window_s, yaml.Number(at, 0, 259'200));
  return OkStatus();
}

}  // namespace

Status ParseSettings(const YamlReader& yaml, const YamlReader::Location& location,
                     ClusterSettings* settings) {
  RETURN_IF_ERROR(yaml.CheckMap(location, SettingNames()));
  RETURN_IF_ERROR(ParseHistorySeconds(yaml, location, settings));
  for (const NumberSetting& setting : kNumberSettings) {
    const auto at = yaml.Key(location, setting.name);
    if (!at.node.IsDefined()) continue;
    ASSIGN_OR_RETURN(settings->*setting.member,
                     yaml.Number(at, setting.min_value, setting.max_value));
  }
  for (const BoolSetting& setting : kBoolSettings) {
    const auto at = yaml.Key(location, setting.name);
    if (!at.node.IsDefined()) continue;
    ASSIGN_OR_RETURN(settings->*setting.member, yaml.Bool(at));
  }
  if (!IsOsMetricsInterval(settings->os_metrics_interval_s))
    return yaml.Expected(yaml.Key(location, "os_metrics_interval_s"), "0, 1, 5, 10, 15, 30 or 60");
  if (const auto at = yaml.Key(location, "log_level"); at.node.IsDefined())
    RETURN_IF_ERROR(ParseLogLevel(yaml, at, &settings->log_level));
  for (const DirectorySetting& setting : kDirectorySettings) {
    const auto at = yaml.Key(location, setting.name);
    if (!at.node.IsDefined()) continue;
    if (!at.node.IsScalar() || !at.node.Scalar().starts_with('/'))
      return yaml.Expected(at, "the absolute path of a directory");
    settings->*setting.member = at.node.Scalar();
  }
  if (settings->restart_delay_ms_max < settings->restart_delay_ms_min)
    return yaml.Error(location, "restart_delay_ms_max must not be less than restart_delay_ms_min");
  return OkStatus();
}

Status CheckCustomEndpoints(const YamlReader& yaml, const YamlReader::Location& location,
                            const ClusterConfig& cluster) {
  const uint64_t max_value = cluster.settings.max_custom_endpoints;
  const auto list = yaml.Key(location, "endpoints");
  uint64_t count = 0;
  for (size_t i = 0; i < cluster.endpoints.size(); ++i) {
    const EndpointConfig& endpoint = cluster.endpoints[i];
    if (endpoint.type != EndpointType::kCustom || ++count <= max_value) continue;
    return yaml.Error({list.node[i], fmt::format("{}[{}]", list.path, i)},
                      "expected at most {} endpoints of type custom, but {} exceeds that limit; "
                      "to allow more, raise settings.max_custom_endpoints",
                      max_value, endpoint.name);
  }
  return OkStatus();
}

std::vector<SettingChange> ChangedSettings(const ClusterSettings& from, const ClusterSettings& to) {
  std::vector<SettingChange> changes;
  for (const NumberSetting& setting : kNumberSettings)
    if (from.*setting.member != to.*setting.member)
      changes.push_back({setting.name, setting.dynamic, setting.instances});
  for (const BoolSetting& setting : kBoolSettings)
    if (from.*setting.member != to.*setting.member)
      changes.push_back({setting.name, setting.dynamic});
  if (from.log_level != to.log_level) changes.push_back({"log_level", false, true});
  for (const DirectorySetting& setting : kDirectorySettings)
    if (from.*setting.member != to.*setting.member)
      changes.push_back({setting.name, false, setting.instances});
  return changes;
}

}  // namespace sixfold
