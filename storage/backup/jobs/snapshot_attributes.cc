#include "storage/backup/jobs/snapshot_attributes.h"

#include <nlohmann/json.hpp>

#include "core/base/checksum.h"
#include "core/base/json_text.h"

namespace sixfold::storage::backup {

namespace {

std::string AttributesObjectName(const Snapshot& snapshot) {
  return fmt::format("snapshot-attributes/{}-{:016x}", snapshot.name, Checksum64(snapshot.token));
}

}  // namespace

Json AttributesOfCluster(const ClusterConfig& cluster) {
  Json azs = Json::array();
  for (const AzConfig& az : cluster.azs) azs.push_back(az.name);
  return {{"cluster", cluster.id},
          {"master_user", cluster.master_user},
          {"master_auth_plugin", cluster.master_auth_plugin},
          {"database_name", cluster.database_name},
          {"iam_authentication", cluster.iam_authentication},
          {"azs", azs}};
}

StatusOr<Json> LoadAttributes(ObjectStore& store, const Snapshot& snapshot) {
  const StatusOr<std::string> text = store.Get(AttributesObjectName(snapshot));
  if (absl::IsNotFound(text.status())) return Json::object();
  RETURN_IF_ERROR(text.status());
  const Json attributes = TryParseJsonText(*text);
  return attributes.is_object() ? attributes : Json::object();
}

Status StoreAttributes(ObjectStore& store, const Snapshot& snapshot, const Json& attributes) {
  return store.Put(AttributesObjectName(snapshot), ToText(attributes));
}

Status DeleteAttributes(ObjectStore& store, const Snapshot& snapshot) {
  return store.Delete(AttributesObjectName(snapshot));
}

StatusOr<Json> DescribeSnapshot(EncryptedStore& store, const Snapshot& snapshot) {
  ASSIGN_OR_RETURN(Json json, LoadAttributes(store, snapshot));
  if (!json["tags"].is_object()) json["tags"] = Json::object();
  ASSIGN_OR_RETURN(const Json encryption, DescribeEncryption(store, snapshot.point.timeline));
  json.update(encryption);
  const std::string cluster = TextOf(json, "cluster");
  json.update(SnapshotJson(snapshot));
  if (!cluster.empty()) json["cluster"] = cluster;
  return json;
}

}  // namespace sixfold::storage::backup
