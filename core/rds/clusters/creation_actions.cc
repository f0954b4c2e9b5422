#include "core/rds/clusters/creation_actions.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>

#include <algorithm>

#include "core/base/utc_time.h"
#include "core/control/store/spec/identifier_annotations.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/action/engine.h"
#include "core/rds/action/identifier.h"
#include "core/rds/action/tags.h"
#include "core/rds/clusters/availability_zones.h"
#include "core/rds/clusters/cluster_options.h"
#include "core/rds/clusters/derived_settings.h"
#include "core/rds/clusters/descriptions.h"
#include "core/rds/clusters/encryption_options.h"
#include "core/rds/clusters/master_password.h"
#include "core/rds/global/read_replicas.h"
#include "core/rds/snapshots/snapshot_lookup.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kInvalidRestore{"InvalidRestoreFault"};

/// Returns half an hour in the night of the previous weekday, so that clusters have different
/// windows, and none has its first one soon after its creation.
std::string DefaultMaintenanceWindow(const Clock& clock) {
  constexpr int64_t kDayUs = int64_t{86'400} * 1'000'000;
  // Monday is 0, and 1970-01-01 was a Thursday.
  const auto weekday = static_cast<uint32_t>((clock.WallMicros() / kDayUs + 2) % 7);
  return MaintenanceWindow{.begin = (weekday * 24 + 3) * 60, .minutes = 30}.ToString();
}

/// Reserves the identifier of a new cluster, and sends the request that creates it.
class NewCluster {
 public:
  /// Throws if the identifier is invalid or in use.
  explicit NewCluster(const Call& call)
      : call_(call),
        identifier_(NewIdentifier(call.parameters, "DBClusterIdentifier")),
        subnet_group_(absl::AsciiStrToLower(
            call.parameters.Text("DBSubnetGroupName").value_or(std::string(kDefaultSubnetGroup)))),
        subnet_group_guard_(call.locks.Lock("subgrp", subnet_group_)),
        guard_(call.locks.Lock("cluster", identifier_)) {
    const Json others = call.control.ListClusters();
    for (const Json& other : others)
      if (absl::EqualsIgnoreCase(ClusterIdentifier(other), identifier_))
        throw AwsError(kClusterAlreadyExists, "DBCluster {} already exists.", identifier_);
    id_ = UnusedNativeId(identifier_, others);
  }

  const std::string& id() const { return id_; }

  /// Returns the configuration for the request's options, with the defaults of RDS.
  Json Configuration(const DbCluster& source) const {
    Json config{{"iam_authentication", false},
                {"data_api", false},
                {"maintenance_window", DefaultMaintenanceWindow(call_.clock)},
                {"settings", {{"backtrack_window_s", 0}}},
                {"tags", ParseTags(call_.parameters)}};
    config.merge_patch(ParseClusterOptions(call_, source));
    ParseEncryptionOptions(call_.parameters, source, &config);
    config["annotations"][kSubnetGroupAnnotation] =
        RequireGroup(call_, GroupType::kSubnets, subnet_group_);
    if (id_ != identifier_)
      config["annotations"][control::kClusterIdentifierAnnotation] = identifier_;
    AvailabilityZones(source).ParseForNewCluster(call_.parameters, &config);
    AddDerivedSettings(source, &config);
    return config;
  }

  /// Completes `request`, whose body selects the origin of the volume, and sends it to `owner`.
  void Create(const std::string& owner, ControlRequest request, const Json& config) const {
    request.method = "POST";
    request.body["id"] = id_;
    request.body["inherit"] = "storage";
    request.body["deletion_protection"] =
        call_.parameters.Bool("DeletionProtection").value_or(false);
    request.body["config"] = config;
    call_.control.Send(owner, request);
  }

  Json Result() const {
    const DbCluster cluster(ReadCluster(call_.control, id_));
    Json result = ClusterResult(call_.account, cluster);
    if (cluster.is_global_member())
      result["DBCluster"].update(MembershipShape(GlobalCluster::List(call_), id_));
    return result;
  }

 private:
  const Call& call_;
  const std::string identifier_;
  std::string id_;
  const std::string subnet_group_;
  const NamedLocks::Guard subnet_group_guard_;  // Prevents the deletion of the group.
  const NamedLocks::Guard guard_;
};

std::string ParseMasterUsername(const Parameters& parameters) {
  constexpr size_t kMaxBytes = 32;
  std::string user = parameters.RequiredText("MasterUsername");
  const auto belongs = [](char c) { return absl::ascii_isalnum(c) || c == '_'; };
  if (user.size() > kMaxBytes || !absl::ascii_isalpha(user.front()) ||
      !std::ranges::all_of(user, belongs))
    throw AwsError(kInvalidParameterValue,
                   "The parameter MasterUsername must be a letter followed by letters, digits and "
                   "underscores, with at most {} characters.",
                   kMaxBytes);
  return user;
}

/// Returns the request that creates a cluster as a member of `global`.
ControlRequest NewMemberRequest(const Call& call, const GlobalCluster& global) {
  Json annotations{{kAwsRegionAnnotation, call.account.region}};
  if (const auto source = call.parameters.Text("ReplicationSourceIdentifier"))
    annotations[kReplicationSourceAnnotation] = *source;
  return {.path = global.path() + "/members",
          .body = {{"annotations", std::move(annotations)}},
          .not_found = kInvalidParameterValue,
          .conflict = kInvalidGlobalClusterState};
}

/// Creates a cluster with an empty volume. It becomes the primary of `global`, if that is given.
void CreateEmptyCluster(const Call& call, const NewCluster& cluster, Json config,
                        const std::optional<GlobalCluster>& global) {
  const std::string user = ParseMasterUsername(call.parameters);
  config["master_user"] = user;
  Json name = global ? global->Annotation("DatabaseName") : Json();
  if (const auto given = call.parameters.Text("DatabaseName"); given && !given->empty())
    name = *given;
  if (!name.is_null()) config["database_name"] = name;
  if (global) config.emplace("engine_version", global->Family().version);
  const MasterPasswordChange password(call, cluster.id(), user, /*secret_arn=*/nullptr);
  if (!password.sets_password())
    throw AwsError(kInvalidParameterValue,
                   "Specify either MasterUserPassword or ManageMasterUserPassword.");
  const ControlRequest standalone{.path = "/v1/clusters", .not_found = kInvalidParameterValue};
  password.Apply(std::move(config), [&](const Json& complete) {
    cluster.Create(call.control.default_owner(),
                   global ? NewMemberRequest(call, *global) : standalone, complete);
  });
}

/// Refuses the parameters for which a secondary cluster has the values of its primary.
void CheckSecondaryParameters(const Parameters& parameters) {
  for (const char* name :
       {"DatabaseName", "MasterUsername", "MasterUserPassword", "ManageMasterUserPassword"})
    if (parameters.Has(name))
      throw AwsError(kInvalidParameterCombination,
                     "{} cannot be specified for a secondary cluster or a read replica, which has "
                     "the databases and accounts of its primary.",
                     name);
}

/// Sets the engine of an empty cluster. Its major version must be known before it has an instance.
void ChooseEngine(const Call& call, Json* config) {
  const EngineTraits& engine = RequestedEngine(call.parameters, kDefaultEngine);
  if (&engine != &kDefaultEngine) (*config)["engine"] = engine.name;
  if (!engine.has_major_versions()) return;
  const std::vector<EngineFamily> installed = AvailableFamilies(call, engine);
  const EngineFamily family = RequestedFamily(call.parameters, engine).value_or(installed.back());
  if (!std::ranges::contains(installed, family))
    throw AwsError(
        kInvalidParameterCombination,
        "Cannot find version {} for {}. Install it on every host, or specify version {}.",
        family.version, engine.name, installed.back().version);
  (*config)["engine_version"] = family.version;
}

/// Refuses another engine than that of the source, and another major version if that cannot change.
void KeepEngine(const Parameters& parameters, const EngineFamily& source, Json* config) {
  RequestedFamily(parameters, *source.engine);
  if (!source.engine->has_major_versions() || source.version.empty()) return;
  CheckEngineVersionChange(parameters, source);
  (*config)["engine_version"] = source.version;
}

Json CreateDbCluster(const Call& call) {
  call.parameters.RequiredText("Engine");
  const NewCluster cluster(call);
  const DbCluster owner(ReadDefaults(call.control, call.control.default_owner()));
  Json config = cluster.Configuration(owner);
  ChooseEngine(call, &config);
  if (owner.has_backup()) config["backup"].emplace("retention_days", 1);
  std::optional<GlobalCluster> global;
  if (const auto id = call.parameters.Text("GlobalClusterIdentifier"))
    global = GlobalCluster::Find(call, *id);
  if (global && global->Annotation("StorageEncrypted") == "true")
    EncryptGlobalMember(call.parameters, owner, &config);
  const auto source = call.parameters.Text("ReplicationSourceIdentifier");
  if (source || (global && !global->members().empty())) {
    CheckSecondaryParameters(call.parameters);
    if (!global) global = GlobalClusterForReplicaOf(call, *source);
    cluster.Create(call.control.default_owner(), NewMemberRequest(call, *global), config);
  } else {
    CreateEmptyCluster(call, cluster, std::move(config), global);
  }
  return cluster.Result();
}

Json RestoreDbClusterFromSnapshot(const Call& call) {
  call.parameters.RequiredText("Engine");
  const NewCluster cluster(call);
  const Snapshot snapshot = FindSnapshot(call, call.parameters.RequiredText("SnapshotIdentifier"));
  if (const auto name = call.parameters.Text("DatabaseName");
      name && *name != snapshot.json.value("database_name", ""))
    throw AwsError(kInvalidParameterCombination,
                   "DatabaseName cannot be changed by a restore. Omit the parameter.");
  const DbCluster owner(ReadDefaults(call.control, snapshot.owner));
  Json config = cluster.Configuration(owner);
  KeepEngine(call.parameters, FamilyIn(snapshot.json), &config);
  if (const std::string key = snapshot.kms_key(); !key.empty())
    config.emplace("encryption", Json{{"kms_key", key}});
  if (snapshot.encrypted() && !owner.is_encrypted() && !config.contains("encryption"))
    config["encryption"] = DefaultEncryption(owner);
  cluster.Create(snapshot.owner,
                 {.path = "/v1/restore",
                  .body = {{"snapshot", snapshot.name()}},
                  .not_found = kSnapshotNotFound,
                  .conflict = kInvalidRestore},
                 config);
  return cluster.Result();
}

DbCluster SourceOfRestore(const Call& call) {
  const bool by_resource_id = call.parameters.Has("SourceDbClusterResourceId");
  if (by_resource_id && call.parameters.Has("SourceDBClusterIdentifier"))
    throw AwsError(kInvalidParameterCombination,
                   "Specify only one of SourceDBClusterIdentifier and SourceDbClusterResourceId.");
  const std::string source = call.parameters.RequiredText(
      by_resource_id ? "SourceDbClusterResourceId" : "SourceDBClusterIdentifier");
  return DbCluster(FindCluster(call.control, call.account, source));
}

ControlRequest CloneRequestFor(const Parameters& parameters, const DbCluster& source) {
  if (parameters.Has("RestoreToTime"))
    throw AwsError(kInvalidParameterCombination,
                   "RestoreToTime cannot be specified if RestoreType is copy-on-write.");
  source.CheckRunning();
  return {.path = "/v1/clones", .body = {{"source", source.id()}}};
}

ControlRequest FullCopyRequestFor(const Parameters& parameters, const DbCluster& source) {
  const auto time_us = parameters.Time("RestoreToTime");
  if (time_us.has_value() == parameters.Bool("UseLatestRestorableTime").value_or(false))
    throw AwsError(kInvalidParameterCombination,
                   "Specify exactly one of RestoreToTime and UseLatestRestorableTime.");
  ControlRequest request{.path = "/v1/restore",
                         .body = {{"source", source.id()}},
                         .not_found = kInvalidRestore,
                         .conflict = kInvalidRestore};
  if (time_us) request.body["time"] = FormatUtcTime(*time_us);
  if (!time_us) request.body["latest"] = true;
  return request;
}

Json RestoreDbClusterToPointInTime(const Call& call) {
  const std::string type = call.parameters.Text("RestoreType").value_or("full-copy");
  if (type != "full-copy" && type != "copy-on-write")
    throw AwsError(kInvalidParameterValue,
                   "The parameter RestoreType must be full-copy or copy-on-write.");
  const NewCluster cluster(call);
  const DbCluster source = SourceOfRestore(call);
  const ControlRequest request = type == "full-copy" ? FullCopyRequestFor(call.parameters, source)
                                                     : CloneRequestFor(call.parameters, source);
  Json config = cluster.Configuration(source);
  KeepEngine(call.parameters, FamilyIn(source.json()), &config);
  config["annotations"].emplace(kEngineVersionAnnotation, DescribedEngineVersion(source.json()));
  cluster.Create(call.control.OwnerOf(source.id()), request, config);
  return cluster.Result();
}

std::vector<std::string_view> NewClusterOptionsAnd(std::vector<std::string_view> others) {
  others.insert(others.end(), {"AvailabilityZones", "DBSubnetGroupName",
                               "EnableCloudwatchLogsExports", "Engine", "KmsKeyId", "Tags"});
  return ClusterOptionsAnd(std::move(others));
}

}  // namespace

void AddClusterCreationActions(ActionTable& table) {
  table.Add(
      Service::kRds,
      {{"CreateDBCluster", ApiRole::kAdmin,
        NewClusterOptionsAnd({"ClusterScalabilityType", "DatabaseName", "ManageMasterUserPassword",
                              "MasterUserAuthenticationType", "MasterUserPassword",
                              "MasterUsername", "GlobalClusterIdentifier", "PreSignedUrl",
                              "ReplicationSourceIdentifier", "StorageEncrypted"}),
        CreateDbCluster},
       {"RestoreDBClusterFromSnapshot", ApiRole::kAdmin,
        NewClusterOptionsAnd({"DatabaseName", "SnapshotIdentifier"}), RestoreDbClusterFromSnapshot},
       {"RestoreDBClusterToPointInTime", ApiRole::kAdmin,
        NewClusterOptionsAnd({"RestoreToTime", "RestoreType", "SourceDBClusterIdentifier",
                              "SourceDbClusterResourceId", "UseLatestRestorableTime"}),
        RestoreDbClusterToPointInTime}});
}

}  // namespace sixfold::rds
