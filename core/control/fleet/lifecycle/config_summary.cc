#include "core/control/fleet/lifecycle/config_summary.h"

#include "core/base/json_text.h"
#include "core/control/cluster/view/cluster_description.h"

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

ConfigJson MasterKeyNames(const EncryptionConfig& encryption) {
  if (!encryption.enabled()) return nullptr;
  return JSON_MEMBERS(encryption, key_file, kms_key, vault_key);
}

}  // namespace

ConfigJson ClusterConfigJson(const DefinedCluster& cluster) {
  const ClusterConfig& config = cluster.config;
  ConfigJson json =
      JSON_MEMBERS(config, master_user, master_auth_plugin, database_name, parameters,
                   parameter_group, tags, annotations, serverless, auto_scaling, iam_authentication,
                   data_api, local_write_forwarding, global_write_forwarding, side_effects);
  json["azs"] = ConfigJson::array();
  for (const AzConfig& az : config.azs) json["azs"].push_back(JSON_MEMBERS(az, name, mounts));
  if (config.engine_version) json["engine_version"] = ToString(*config.engine_version);
  if (config.major_version != 0) json["engine_version"] = std::to_string(config.major_version);
  json["engine_mode"] = ToString(config.engine_mode);
  json["cloudwatch"] = JSON_MEMBERS(config.cloudwatch, logs, os_metrics, metrics);
  json["encryption"] = MasterKeyNames(config.encryption);
  json["upgrade"] = ToString(config.upgrade);
  const auto& window = config.maintenance_window;
  json["maintenance_window"] = window ? ConfigJson(window->ToString()) : ConfigJson();
  json["backup"] = JSON_MEMBERS(config.backup, url, retention_days, verify_interval_s);
  json["backup"]["enabled"] = config.backup.enabled();
  json["settings"] = ListedSettings(cluster);
  return json;
}

}  // namespace sixfold::control
