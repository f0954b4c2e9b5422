#include "core/rds/snapshots/snapshot_lookup.h"

#include <absl/strings/match.h>

#include <map>
#include <optional>

#include "core/rds/action/cluster_lookup.h"

namespace sixfold::rds {
namespace {

/// Prefers an exact match, because the native API distinguishes letter case.
std::optional<Snapshot> SnapshotNamed(const Call& call, const std::string& name) {
  std::optional<Snapshot> found;
  for (Snapshot& snapshot : ListSnapshots(call)) {
    if (snapshot.name() == name) return std::move(snapshot);
    if (absl::EqualsIgnoreCase(snapshot.name(), name)) found = std::move(snapshot);
  }
  return found;
}

/// A snapshot records the native ID of its cluster. While the cluster exists, more is known.
void AddClusterFacts(const std::vector<Json>& clusters, Snapshot* snapshot) {
  snapshot->cluster_identifier = snapshot->json.at("cluster");
  for (const Json& cluster : clusters) {
    if (cluster.at("volume") != snapshot->json.value("volume", "")) continue;
    snapshot->cluster_created_us = cluster.at("created_us");
    if (cluster.at("id") == snapshot->cluster_identifier)
      snapshot->cluster_identifier = ClusterIdentifier(cluster);
  }
}

}  // namespace

std::string Snapshot::kms_key() const {
  constexpr std::string_view kPrefix = "kms:";
  const std::string id = json.value("master_key_id", "");
  return id.starts_with(kPrefix) ? id.substr(kPrefix.size()) : "";
}

std::vector<Snapshot> ListSnapshots(const Call& call) {
  std::map<std::string, Snapshot> by_name;
  for (const ClusterConfig& owner : call.config.clusters) {
    if (ReadDefaults(call.control, owner.data_dir).at("config").at("backup").at("enabled") != true)
      continue;
    const Json listing = call.control.Send(owner.data_dir, {.path = "/v1/snapshots"});
    for (const char* list : {"snapshots", "unfinished"}) {
      for (Json snapshot : listing.at(list)) {
        snapshot.emplace("state", "available");
        by_name.try_emplace(snapshot.at("name").get<std::string>(),
                            Snapshot{owner.data_dir, snapshot});
      }
    }
  }
  std::vector<Snapshot> snapshots;
  const std::vector<Json> clusters = call.control.ListClusters();
  for (auto& [name, snapshot] : by_name)
    AddClusterFacts(clusters, &snapshots.emplace_back(std::move(snapshot)));
  return snapshots;
}

Snapshot FindSnapshotInAnyState(const Call& call, const std::string& identifier) {
  const std::string name = call.account.NameOf(kSnapshotArnType, identifier);
  auto snapshot = SnapshotNamed(call, PathSegment(name, kSnapshotNotFound));
  if (!snapshot) throw AwsError(kSnapshotNotFound, "DBClusterSnapshot {} not found.", name);
  return *std::move(snapshot);
}

Snapshot FindSnapshot(const Call& call, const std::string& identifier) {
  Snapshot snapshot = FindSnapshotInAnyState(call, identifier);
  if (snapshot.available()) return snapshot;
  throw AwsError(kInvalidSnapshotState,
                 "DBClusterSnapshot {} is not available yet. Wait until it is, and try again.",
                 snapshot.name());
}

void CheckSnapshotNameIsFree(const Call& call, const std::string& name) {
  if (SnapshotNamed(call, name))
    throw AwsError(kSnapshotAlreadyExists,
                   "DBClusterSnapshot {} already exists. Choose another identifier.", name);
}

Json SnapshotTags(const Call& call, const Arn& arn) {
  return FindSnapshotInAnyState(call, arn.name).json.at("tags");
}

void SetSnapshotTags(const Call& call, const Arn& arn, const Json& changes) {
  const Snapshot snapshot = FindSnapshot(call, arn.name);
  call.control.Send(snapshot.owner, {.method = "PUT",
                                     .path = "/v1/snapshots/" + snapshot.name() + "/tags",
                                     .body = changes,
                                     .not_found = kSnapshotNotFound,
                                     .conflict = kInvalidSnapshotState});
}

}  // namespace sixfold::rds
