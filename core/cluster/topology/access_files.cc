#include "core/cluster/topology/access_files.h"

#include <nlohmann/json.hpp>

#include "core/base/disk/replace_file.h"
#include "core/base/disk/text_file.h"
#include "core/base/json_text.h"
#include "core/cluster/topology/memory_file.h"

namespace sixfold::topology {
namespace {

Status WriteAccessFile(const std::string& path, const nlohmann::json& json) {
  return ReplaceFile(path, FormatJsonLossy(json));
}

template <typename Contents>
StatusOr<Contents> ReadAccessFile(const std::string& path,
                                  Contents (*decode)(const nlohmann::json&)) {
  StatusOr<std::string> text = LiveFile::Read(path);
  if (!text.ok()) text = ReadTextFile(path);
  if (!text.ok()) return NotFound("cannot read {}", path);
  try {
    return decode(ParseJsonText(*text));
  } catch (const std::exception&) {  // The message of the exception could quote a secret.
    return Corrupt("{} is malformed; restart sixfoldd to write it again", path);
  }
}

ValidAccessKeys DecodeAccessKeys(const nlohmann::json& json) {
  ValidAccessKeys valid{.region = json.at("region")};
  for (const nlohmann::json& entry : json.at("keys")) {
    AccessKey key{entry.at("access_key"), entry.at("secret_key"), entry.at("role")};
    if (entry.contains("db_users"))
      key.db_users = entry["db_users"].get<std::vector<std::string>>();
    valid.keys.push_back(std::move(key));
  }
  return valid;
}

ClusterAccess DecodeClusterAccess(const nlohmann::json& json) {
  return {.iam_authentication = json.at("iam_authentication"),
          .data_api = json.at("data_api"),
          .keys_file = json.at("keys_file"),
          .addresses = json.at("addresses").get<std::vector<std::string>>(),
          .local_write_forwarding = json.value("local_write_forwarding", false),
          .global_write_forwarding = json.value("global_write_forwarding", false),
          .side_effects = json.value("side_effects", true)};
}

}  // namespace

std::string AccessKeysFile(const ClusterConfig& first_cluster) {
  return first_cluster.RunDir() + "/access-keys.json";
}

std::string ClusterAccessFile(const std::string& run_dir) { return run_dir + "/access.json"; }

std::string EncodeAccessKeys(const ValidAccessKeys& keys) {
  nlohmann::json entries = nlohmann::json::array();
  for (const AccessKey& key : keys.keys) {
    entries.push_back(
        {{"access_key", key.access_key}, {"secret_key", key.secret_key}, {"role", key.role}});
    if (key.db_users) entries.back()["db_users"] = *key.db_users;
  }
  return FormatJsonLossy(nlohmann::json{{"region", keys.region}, {"keys", std::move(entries)}});
}

Status WriteClusterAccess(const std::string& path, const ClusterAccess& access) {
  return WriteAccessFile(path, {{"iam_authentication", access.iam_authentication},
                                {"data_api", access.data_api},
                                {"keys_file", access.keys_file},
                                {"addresses", access.addresses},
                                {"local_write_forwarding", access.local_write_forwarding},
                                {"global_write_forwarding", access.global_write_forwarding},
                                {"side_effects", access.side_effects}});
}

StatusOr<ValidAccessKeys> ReadAccessKeys(const std::string& path) {
  return ReadAccessFile(path, DecodeAccessKeys);
}

StatusOr<ClusterAccess> ReadClusterAccess(const std::string& path) {
  return ReadAccessFile(path, DecodeClusterAccess);
}

}  // namespace sixfold::topology
