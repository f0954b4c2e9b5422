#include "core/control/store/spec/cluster_patch.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/control/store/spec/member_edits.h"
#include "core/control/store/state/master_password_file.h"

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
                                                  "engine_version",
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

Status PatchMembers(ClusterSpec& spec, const ClusterConfig& cluster, const std::string& list,
                    const ClusterPatch& patches) {
  if (!patches.is_object())
    return InvalidArgument("{}: expected a mapping of names to their changes", list);
  const PatchKeys known = list == "instances" ? PatchKeys(kInstancePatchKeys) : kEndpointPatchKeys;
  for (const auto& [name, patch] : patches.items()) {
    RETURN_IF_ERROR(CheckPatchKeys(list + "." + name, patch, known));
    RETURN_IF_ERROR(PatchMember(spec, cluster, list, name, patch));
  }
  return OkStatus();
}

Status PatchAllEndpoints(ClusterSpec& spec, const ClusterConfig& cluster, const ClusterPatch& patch,
                         const CheckAddress& check_address) {
  for (const EndpointConfig& endpoint : cluster.endpoints) {
    if (!endpoint.listen.unix_path.empty()) continue;
    if (patch.contains("allow"))
      spec.PatchEntry("endpoints", endpoint.name, {{"allow", patch["allow"]}});
    const ListenAddress moved{endpoint.listen.host, patch.value("port", endpoint.listen.port)};
    if (moved == endpoint.listen) continue;
    RETURN_IF_ERROR(check_address(moved));
    spec.PatchEntry("endpoints", endpoint.name, {{"listen", moved.ToString()}});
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

Status ApplyClusterPatch(ClusterSpec& spec, const ClusterConfig& cluster, const ClusterPatch& patch,
                         const CheckAddress& check_address) {
  RETURN_IF_ERROR(PatchAllEndpoints(spec, cluster, patch, check_address));
  if (patch.contains("engine_mode") && patch["engine_mode"] != "multimaster") {
    for (const InstanceConfig& instance : cluster.instances)
      spec.PatchEntry("instances", instance.id, {{"writer", nullptr}});
  }
  for (const auto& [key, value] : patch.items()) {
    if (key == "instances" || key == "endpoints")
      RETURN_IF_ERROR(PatchMembers(spec, cluster, key, value));
    else if (key != "port" && key != "allow" && key != "master_password")
      spec.Patch({{key, value}});
  }
  return OkStatus();
}

}  // namespace sixfold::control
