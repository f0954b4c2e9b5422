#include "core/control/reconfigure/cluster_patch.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/control/state/master_password_file.h"

namespace sixfold::control {
namespace {

using PatchKeys = std::span<const std::string_view>;

constexpr std::string_view kClusterPatchKeys[] = {"master_password",
                                                  "instances",
                                                  "endpoints",
                                                  "port",
                                                  "allow",
                                                  "parameters",
                                                  "parameter_group",
                                                  "tags",
                                                  "annotations",
                                                  "serverless",
                                                  "iam_authentication",
                                                  "data_api",
                                                  "local_write_forwarding",
                                                  "global_write_forwarding",
                                                  "side_effects",
                                                  "engine_mode",
                                                  "upgrade",
                                                  "maintenance_window",
                                                  "auto_scaling",
                                                  "backup",
                                                  "cloudwatch",
                                                  "settings"};
constexpr std::string_view kInstancePatchKeys[] = {
    "tier",       "writer",          "class", "storage_access",
    "parameters", "parameter_group", "tags",  "annotations"};
constexpr std::string_view kEndpointPatchKeys[] = {"allow", "tags"};
// The location is left out, so that the snapshots of all clusters can be found by name.
constexpr std::string_view kBackupPatchKeys[] = {"retention_days", "verify_interval_s"};

// The address and the token of Vault are left out, so that a request cannot send a file elsewhere.
constexpr std::string_view kMasterKeyPatchKeys[] = {"key_file", "kms_key", "vault_key"};

Status CheckPatchKeys(std::string_view path, const ClusterPatch& patch, PatchKeys known,
                      PatchKeys also = {}) {
  if (!patch.is_object()) return InvalidArgument("{}: expected a mapping", path);
  for (const auto& [key, value] : patch.items()) {
    if (std::ranges::count(known, key) + std::ranges::count(also, key) != 0) continue;
    return InvalidArgument("{}: the key \"{}\" is unknown or cannot be set; expected one of {}{}{}",
                           path, key, fmt::join(also, ", "), also.empty() ? "" : ", ",
                           fmt::join(known, ", "));
  }
  return OkStatus();
}

std::string PatchValueText(const ClusterPatch& value) {
  return value.is_null() ? "" : FormatJson(value);
}

/// Appends the edit that merges one key into the cluster or the list entry that `target` selects.
void AppendKeyEdit(ConfigEdit target, const std::string& key, const ClusterPatch& value,
                   ConfigEdits& edits) {
  const bool merges = value.is_object();
  target.action =
      merges || target.list.empty() ? ConfigEdit::Action::kSetNames : ConfigEdit::Action::kChange;
  if (merges) {
    target.mapping = key;
    for (const auto& [name, member] : value.items())
      target.values.emplace_back(name, PatchValueText(member));
  } else {
    target.values.emplace_back(key, PatchValueText(value));
  }
  edits.push_back(std::move(target));
}

Status AppendEntryEdits(const ClusterConfig& cluster, const std::string& list,
                        const ClusterPatch& patches, ConfigEdits& edits) {
  if (!patches.is_object())
    return InvalidArgument("{}: expected a mapping of names to their changes", list);
  const PatchKeys known = list == "instances" ? PatchKeys(kInstancePatchKeys) : kEndpointPatchKeys;
  for (const auto& [name, patch] : patches.items()) {
    RETURN_IF_ERROR(CheckPatchKeys(list + "." + name, patch, known));
    for (const auto& [key, value] : patch.items())
      AppendKeyEdit({.cluster = cluster.id, .list = list, .name = name}, key, value, edits);
  }
  return OkStatus();
}

Status AppendEditsOfAllEndpoints(const ClusterConfig& cluster, const ClusterPatch& patch,
                                 const CheckAddress& check_address, ConfigEdits& edits) {
  for (const EndpointConfig& endpoint : cluster.endpoints) {
    if (!endpoint.listen.unix_path.empty()) continue;
    const ConfigEdit target{.cluster = cluster.id, .list = "endpoints", .name = endpoint.name};
    if (patch.contains("allow")) AppendKeyEdit(target, "allow", patch["allow"], edits);
    const ListenAddress moved{endpoint.listen.host, patch.value("port", endpoint.listen.port)};
    if (moved == endpoint.listen) continue;
    RETURN_IF_ERROR(check_address(moved));
    AppendKeyEdit(target, "listen", moved.ToString(), edits);
  }
  return OkStatus();
}

}  // namespace

Status CheckClusterPatch(const ClusterPatch& patch, PatchKeys also) {
  RETURN_IF_ERROR(CheckPatchKeys("config", patch, kClusterPatchKeys, also));
  if (patch.contains("backup"))
    RETURN_IF_ERROR(CheckPatchKeys("backup", patch["backup"], kBackupPatchKeys));
  if (patch.contains("settings") && !patch["settings"].is_object())
    return InvalidArgument("settings: expected a mapping");
  if (const auto port = patch.find("port"); port != patch.end()) {
    if (!port->is_number_unsigned() || *port < 1 || *port > UINT16_MAX)
      return InvalidArgument("port: expected a whole number from 1 to {}", UINT16_MAX);
  }
  const auto password = patch.find("master_password");
  if (password == patch.end()) return OkStatus();
  if (!password->is_string()) return InvalidArgument("master_password: expected a string");
  return WithContext(CheckMasterPassword(password->get<std::string>()), "master_password");
}

Status CheckNewClusterPatch(const ClusterPatch& patch) {
  std::vector<std::string_view> also(std::begin(kInitialDataKeys), std::end(kInitialDataKeys));
  also.push_back("encryption");
  // Only a new cluster can do without a backup, because it has none to lose.
  ClusterPatch common = patch;
  if (common.contains("backup") && common["backup"].is_object()) common["backup"].erase("enabled");
  RETURN_IF_ERROR(CheckClusterPatch(common, also));
  if (!patch.contains("encryption")) return OkStatus();
  const ClusterPatch& encryption = patch["encryption"];
  RETURN_IF_ERROR(CheckPatchKeys("encryption", encryption, kMasterKeyPatchKeys));
  if (encryption.size() == 1 && encryption.front().is_string()) return OkStatus();
  return InvalidArgument("encryption: expected a string for exactly one of {}",
                         fmt::join(kMasterKeyPatchKeys, ", "));
}

StatusOr<ConfigEdits> ClusterPatchEdits(const ClusterConfig& cluster, const ClusterPatch& patch,
                                        const CheckAddress& check_address) {
  ConfigEdits edits;
  RETURN_IF_ERROR(AppendEditsOfAllEndpoints(cluster, patch, check_address, edits));
  // An empty mapping enables serverless instances with the default range.
  if (patch.contains("serverless") && patch["serverless"].is_object() && !cluster.serverless)
    edits.push_back({ConfigEdit::Action::kSetNames, cluster.id, "", "", {{"serverless", "{}"}}});
  for (const auto& [key, value] : patch.items()) {
    if (key == "instances" || key == "endpoints")
      RETURN_IF_ERROR(AppendEntryEdits(cluster, key, value, edits));
    else if (key != "port" && key != "allow" && key != "master_password")
      AppendKeyEdit({.cluster = cluster.id}, key, value, edits);
  }
  return edits;
}

}  // namespace sixfold::control
