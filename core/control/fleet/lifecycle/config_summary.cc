#include "core/control/fleet/lifecycle/config_summary.h"

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

using ConfigJson = nlohmann::ordered_json;

/// Returns the settings that the spec lists, and the backtrack window in any case.
ConfigJson ListedSettings(const DefinedCluster& cluster) {
  ConfigJson settings = ConfigJson::object();
  for (const auto& [name, setting] : cluster.stored.spec["settings"].items()) {
    const std::string text = setting;
    const auto value = TryParseJsonText<ConfigJson>(text);
    settings[name] = value.is_discarded() ? ConfigJson(text) : value;
  }
  settings["backtrack_window_s"] = cluster.config.settings.backtrack_window_s;
  return settings;
}

ConfigJson CapacityRangeJson(const std::optional<ServerlessConfig>& range) {
  if (!range) return nullptr;
  return {{"min_acu", range->min_acu},
          {"max_acu", range->max_acu},
          {"pause_after_s", range->pause_after_s}};
}

ConfigJson AutoScalingJson(const std::optional<AutoScalingConfig>& scaling) {
  if (!scaling) return nullptr;
  return {{"min", scaling->min},
          {"max", scaling->max},
          {"metric", ToString(scaling->metric)},
          {"target", scaling->target},
          {"scale_out_cooldown_s", scaling->scale_out_cooldown_s},
          {"scale_in_cooldown_s", scaling->scale_in_cooldown_s},
          {"class", scaling->size_class}};
}

ConfigJson MasterKeyNames(const EncryptionConfig& encryption) {
  if (!encryption.enabled()) return nullptr;
  return {{"key_file", encryption.key_file},
          {"kms_key", encryption.kms_key},
          {"vault_key", encryption.vault_key}};
}

}  // namespace

ConfigJson ClusterConfigJson(const DefinedCluster& cluster) {
  const ClusterConfig& config = cluster.config;
  ConfigJson azs = ConfigJson::array();
  for (const AzConfig& az : config.azs) azs.push_back({{"name", az.name}, {"mounts", az.mounts}});
  const auto& window = config.maintenance_window;
  return {{"master_user", config.master_user},
          {"master_auth_plugin", config.master_auth_plugin},
          {"database_name", config.database_name},
          {"azs", azs},
          {"parameters", config.parameters},
          {"parameter_group", config.parameter_group},
          {"tags", config.tags},
          {"annotations", config.annotations},
          {"serverless", CapacityRangeJson(config.serverless)},
          {"iam_authentication", config.iam_authentication},
          {"data_api", config.data_api},
          {"local_write_forwarding", config.local_write_forwarding},
          {"global_write_forwarding", config.global_write_forwarding},
          {"side_effects", config.side_effects},
          {"engine_mode", ToString(config.engine_mode)},
          {"cloudwatch",
           {{"logs", config.cloudwatch.logs},
            {"os_metrics", config.cloudwatch.os_metrics},
            {"metrics", config.cloudwatch.metrics}}},
          {"encryption", MasterKeyNames(config.encryption)},
          {"upgrade", ToString(config.upgrade)},
          {"maintenance_window", window ? ConfigJson(window->ToString()) : ConfigJson()},
          {"auto_scaling", AutoScalingJson(config.auto_scaling)},
          {"backup",
           {{"enabled", config.backup.enabled()},
            {"url", config.backup.url},
            {"retention_days", config.backup.retention_days},
            {"verify_interval_s", config.backup.verify_interval_s}}},
          {"settings", ListedSettings(cluster)}};
}

}  // namespace sixfold::control
