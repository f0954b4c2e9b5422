#include "storage/backup/jobs/snapshot_attributes.h"

#include <nlohmann/json.hpp>

#include "core/base/checksum.h"
#include "core/base/json_text.h"
#include "core/cluster/topology/recorded_engine_version.h"

namespace sixfold::storage::backup {

namespace {

std::string AttributesObjectName(const Snapshot& snapshot) {
  return fmt::format("snapshot-attributes/{}-{:016x}", snapshot.name, Checksum64(snapshot.token));
}

}  // namespace

Json AttributesOfCluster(const ClusterConfig& cluster) {
  std::vector<std::string> azs;
  for (const AzConfig& az : cluster.azs) azs.push_back(az.name);
  Json attributes =
      messages::SnapshotAttributes{.master_user = cluster.master_user,
                                   .master_auth_plugin = cluster.master_auth_plugin,
                                   .database_name = cluster.database_name,
                                   .engine_version = topology::EngineVersionNameOf(cluster),
                                   .iam_authentication = cluster.iam_authentication,
                                   .azs = azs};
  attributes["cluster"] = cluster.id;
  if (cluster.engine != &kDefaultEngine) attributes["engine"] = cluster.engine->name;
  return attributes;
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

StatusOr<messages::SnapshotDescription> DescribeSnapshot(EncryptedStore& store,
                                                         const Snapshot& snapshot) {
  ASSIGN_OR_RETURN(const Json attributes, LoadAttributes(store, snapshot));
  ASSIGN_OR_RETURN(const auto encryption, DescribeEncryption(store, snapshot.point.timeline));
  messages::SnapshotDescription description{DescribePoint(snapshot.point), encryption,
                                            attributes.get<messages::SnapshotAttributes>(),
                                            snapshot.name};
  if (!description.engine_version) description.engine_version = ToString(kOriginalEngineVersion);
  if (!description.engine) description.engine = kDefaultEngine.name;
  if (!description.tags) description.tags.emplace();
  const std::string cluster = JsonMemberText(attributes, "cluster");
  if (!cluster.empty()) description.cluster = cluster;
  return description;
}

}  // namespace sixfold::storage::backup
