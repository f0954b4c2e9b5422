#include "core/rds/snapshots/snapshot_actions.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>

#include <algorithm>
#include <thread>

#include "core/control/fleet/lifecycle/cluster_summary.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/action/engine.h"
#include "core/rds/action/identifier.h"
#include "core/rds/action/tags.h"
#include "core/rds/protocol/pagination.h"
#include "core/rds/snapshots/snapshot_lookup.h"

namespace sixfold::rds {
namespace {

// Most operations end within this time, so the caller learns of a failure and need not poll.
constexpr uint64_t kSnapshotWaitMs = 15'000;
constexpr std::chrono::milliseconds kSnapshotPollInterval(20);
constexpr uint64_t kGibibyte = 1ull << 30;
constexpr std::string_view kSnapshotTypes[] = {"manual", "automated", "shared", "public",
                                               "awsbackup"};

std::string SourceResourceId(const Snapshot& snapshot) {
  const std::string volume = snapshot.json.value("volume", "");
  return volume.empty() ? "" : control::ResourceIdOf(volume);
}

Json TextOrNull(const std::string& text) { return text.empty() ? Json() : Json(text); }

Json SnapshotShape(const Call& call, const Snapshot& snapshot) {
  const Json& json = snapshot.json;
  const std::string source = json.value("copied_from", "");
  return {{"DBClusterSnapshotIdentifier", snapshot.name()},
          {"DBClusterSnapshotArn", call.account.ArnOf(kSnapshotArnType, snapshot.name())},
          {"DBClusterIdentifier", snapshot.cluster_identifier},
          {"ClusterCreateTime",
           snapshot.cluster_created_us == 0 ? Json() : Timestamp(snapshot.cluster_created_us)},
          {"Port", 0},  // A restore chooses the port.
          {"VpcId", ""},
          {"DbClusterResourceId", TextOrNull(SourceResourceId(snapshot))},
          {"SnapshotCreateTime",
           Timestamp(json.value("created_us", json.value("time_us", int64_t{0})))},
          {"SnapshotType", "manual"},
          {"Status", json.at("state")},
          {"PercentProgress", snapshot.available() ? 100 : 0},
          {"AllocatedStorage", (json.value("bytes", uint64_t{0}) + kGibibyte - 1) / kGibibyte},
          {"AvailabilityZones", List("AvailabilityZone", json.value("azs", Json::array()))},
          {"Engine", FamilyIn(json).engine->name},
          {"EngineMode", "provisioned"},
          {"EngineVersion", DescribedEngineVersion(json)},
          {"LicenseModel", FamilyIn(json).engine->name},
          {"MasterUsername", TextOrNull(json.value("master_user", ""))},
          {"StorageEncrypted", snapshot.available() ? Json(snapshot.encrypted()) : Json()},
          {"KmsKeyId", TextOrNull(snapshot.kms_key())},
          {"IAMDatabaseAuthenticationEnabled", json.value("iam_authentication", false)},
          {"SourceDBClusterSnapshotArn",
           source.empty() ? Json() : Json(call.account.ArnOf(kSnapshotArnType, source))},
          {"TagList", TagList(json.at("tags"))}};
}

/// Sends a request that starts an operation, and waits briefly for its end. Returns true if it has
/// succeeded and false if it continues, and throws `request.conflict` if it has failed.
bool RunSnapshotOperation(const Call& call, const std::string& cluster,
                          const ControlRequest& request) {
  Json operation = call.control.Send(cluster, request).at("operation");
  const std::string path = "/v1/operations/" + operation.at("id").get<std::string>();
  const uint64_t deadline_ms = call.clock.MonotonicMillis() + kSnapshotWaitMs;
  while (!operation.contains("finished_us") && call.clock.MonotonicMillis() < deadline_ms) {
    std::this_thread::sleep_for(kSnapshotPollInterval);
    operation = call.control.Send(cluster, {.path = path}).at("operation");
  }
  if (!operation.contains("error")) return operation.at("state") == "succeeded";
  const Json& error = operation["error"];
  const bool exists = error.at("code") == static_cast<int>(StatusCode::kAlreadyExists);
  throw AwsError(exists ? kSnapshotAlreadyExists : request.conflict, "{}",
                 error.value("message", ""));
}

Json NewSnapshotResult(const Call& call, const std::string& name) {
  return {{"DBClusterSnapshot", SnapshotShape(call, FindSnapshotInAnyState(call, name))}};
}

Json CreateDbClusterSnapshot(const Call& call) {
  const std::string name = NewIdentifier(call.parameters, "DBClusterSnapshotIdentifier");
  Json tags = ParseTags(call.parameters);
  const Json cluster =
      FindCluster(call.control, call.account, call.parameters.RequiredText("DBClusterIdentifier"));
  const Json& config = cluster.at("config");
  if (tags.empty() && config.at("annotations").value("CopyTagsToSnapshot", "") == "true")
    tags = config.at("tags");
  const auto lock = call.locks.Lock(kSnapshotArnType, name);
  CheckSnapshotNameIsFree(call, name);
  RunSnapshotOperation(
      call, cluster.at("id"),
      {.method = "POST", .path = "/v1/snapshots", .body = {{"name", name}, {"tags", tags}}});
  return NewSnapshotResult(call, name);
}

/// A copy in the same location shares the objects of its source, and therefore also its key.
void CheckKeyOfCopy(const Parameters& parameters, const Snapshot& source) {
  const std::string wanted = parameters.Text("KmsKeyId").value_or(""), key = source.kms_key();
  if (wanted.empty() || wanted == key || key.ends_with(":key/" + wanted)) return;
  throw AwsError(kInvalidParameterCombination,
                 "A copy has the encryption of its source, so KmsKeyId must be omitted{}. To use "
                 "another key, restore the snapshot with KmsKeyId and take a new one.",
                 key.empty() ? "" : " or be " + key);
}

Json CopyDbClusterSnapshot(const Call& call) {
  const std::string name = NewIdentifier(call.parameters, "TargetDBClusterSnapshotIdentifier");
  Json tags = ParseTags(call.parameters);
  const Snapshot source =
      FindSnapshot(call, call.parameters.RequiredText("SourceDBClusterSnapshotIdentifier"));
  CheckKeyOfCopy(call.parameters, source);
  if (call.parameters.Bool("CopyTags").value_or(false))
    for (const auto& [key, value] : source.json.at("tags").items())
      if (!tags.contains(key)) tags[key] = value;
  CheckTagCount(tags.size());
  const auto lock = call.locks.Lock(kSnapshotArnType, name);
  CheckSnapshotNameIsFree(call, name);
  RunSnapshotOperation(call, source.owner,
                       {.method = "POST",
                        .path = "/v1/snapshots/" + source.name() + "/copy",
                        .body = {{"new_name", name}, {"tags", tags}},
                        .not_found = kSnapshotNotFound,
                        .conflict = kInvalidSnapshotState});
  return NewSnapshotResult(call, name);
}

Json DeleteDbClusterSnapshot(const Call& call) {
  const std::string identifier = call.parameters.RequiredText("DBClusterSnapshotIdentifier");
  const auto lock = call.locks.Lock(
      kSnapshotArnType, absl::AsciiStrToLower(call.account.NameOf(kSnapshotArnType, identifier)));
  const Snapshot snapshot = FindSnapshot(call, identifier);
  const bool deleted = RunSnapshotOperation(call, snapshot.owner,
                                            {.method = "DELETE",
                                             .path = "/v1/snapshots/" + snapshot.name(),
                                             .not_found = kSnapshotNotFound,
                                             .conflict = kInvalidSnapshotState});
  Json shape = SnapshotShape(call, snapshot);
  shape["Status"] = deleted ? "deleted" : "deleting";
  return {{"DBClusterSnapshot", shape}};
}

/// Returns true if the parameters of DescribeDBClusterSnapshots select a snapshot.
bool SelectsSnapshot(const Call& call, const Filters& filters, const Snapshot& snapshot) {
  const std::string cluster = snapshot.cluster_identifier, name = snapshot.name();
  const std::string resource_id = SourceResourceId(snapshot);
  const auto is = [&call](std::string_view parameter, const std::string& value) {
    const std::string wanted = call.parameters.Text(parameter).value_or(value);
    return absl::EqualsIgnoreCase(call.account.NameOf("cluster", wanted), value);
  };
  return is("DBClusterIdentifier", cluster) && is("DbClusterResourceId", resource_id) &&
         is("SnapshotType", "manual") && filters.Match("snapshot-type", {"manual"}) &&
         filters.Match("engine", {FamilyIn(snapshot.json).engine->name}) &&
         filters.Match("db-cluster-id", {cluster, call.account.ArnOf("cluster", cluster)}) &&
         filters.Match("db-cluster-resource-id", {resource_id}) &&
         filters.Match("db-cluster-snapshot-id",
                       {name, call.account.ArnOf(kSnapshotArnType, name)});
}

Json DescribeDbClusterSnapshots(const Call& call) {
  const Filters filters(call.parameters, {"db-cluster-id", "db-cluster-snapshot-id",
                                          "db-cluster-resource-id", "snapshot-type", "engine"});
  const std::string type = call.parameters.Text("SnapshotType").value_or("manual");
  if (!std::ranges::contains(kSnapshotTypes, absl::AsciiStrToLower(type)))
    throw AwsError(kInvalidParameterValue,
                   "SnapshotType must be manual, automated, shared, public or awsbackup.");
  const auto identifier = call.parameters.Text("DBClusterSnapshotIdentifier");
  KeyedItems items;
  for (const Snapshot& snapshot :
       identifier ? std::vector{FindSnapshotInAnyState(call, *identifier)} : ListSnapshots(call))
    if (SelectsSnapshot(call, filters, snapshot))
      items[snapshot.name()] = SnapshotShape(call, snapshot);
  return Paginate(call.parameters, items, "DBClusterSnapshots", "DBClusterSnapshot");
}

/// There are no other accounts, so a snapshot is never shared.
Json DescribeDbClusterSnapshotAttributes(const Call& call) {
  const Snapshot snapshot =
      FindSnapshotInAnyState(call, call.parameters.RequiredText("DBClusterSnapshotIdentifier"));
  const Json restore{{"AttributeName", "restore"},
                     {"AttributeValues", List("AttributeValue", Json::array())}};
  return {{"DBClusterSnapshotAttributesResult",
           {{"DBClusterSnapshotIdentifier", snapshot.name()},
            {"DBClusterSnapshotAttributes",
             List("DBClusterSnapshotAttribute", Json::array({restore}))}}}};
}

/// As in Aurora, only clusters have snapshots.
Json DescribeDbSnapshots(const Call& call) {
  if (const auto name = call.parameters.Text("DBSnapshotIdentifier"))
    throw AwsError(ErrorCode{"DBSnapshotNotFound", 404}, "DBSnapshot {} not found.", *name);
  return Paginate(call.parameters, {}, "DBSnapshots", "DBSnapshot");
}

Json CreateDbSnapshot(const Call& call) {
  const InstanceInCluster found = FindInstance(
      call.control, call.account, call.parameters.RequiredText("DBInstanceIdentifier"));
  throw AwsError(kInvalidParameterValue,
                 "The instance is a member of DBCluster {}, and has no snapshots of its own. Call "
                 "CreateDBClusterSnapshot instead.",
                 ClusterIdentifier(found.cluster));
}

}  // namespace

void AddSnapshotActions(ActionTable& table) {
  table.Add(Service::kRds,
            {{"CreateDBClusterSnapshot",
              ApiRole::kOperator,
              {"DBClusterSnapshotIdentifier", "DBClusterIdentifier", "Tags"},
              CreateDbClusterSnapshot},
             {"CopyDBClusterSnapshot",
              ApiRole::kAdmin,
              {"SourceDBClusterSnapshotIdentifier", "TargetDBClusterSnapshotIdentifier", "CopyTags",
               "KmsKeyId", "Tags"},
              CopyDbClusterSnapshot},
             {"DeleteDBClusterSnapshot",
              ApiRole::kAdmin,
              {"DBClusterSnapshotIdentifier"},
              DeleteDbClusterSnapshot},
             {"DescribeDBClusterSnapshots",
              ApiRole::kViewer,
              {"DBClusterIdentifier", "DBClusterSnapshotIdentifier", "DbClusterResourceId",
               "SnapshotType", "IncludeShared", "IncludePublic", "Filters", "MaxRecords", "Marker"},
              DescribeDbClusterSnapshots},
             {"DescribeDBClusterSnapshotAttributes",
              ApiRole::kViewer,
              {"DBClusterSnapshotIdentifier"},
              DescribeDbClusterSnapshotAttributes},
             {"CreateDBSnapshot",
              ApiRole::kOperator,
              {"DBInstanceIdentifier", "DBSnapshotIdentifier", "Tags"},
              CreateDbSnapshot},
             {"DescribeDBSnapshots",
              ApiRole::kViewer,
              {"DBInstanceIdentifier", "DBSnapshotIdentifier", "DbiResourceId", "SnapshotType",
               "IncludeShared", "IncludePublic", "Filters", "MaxRecords", "Marker"},
              DescribeDbSnapshots}});
}

}  // namespace sixfold::rds
