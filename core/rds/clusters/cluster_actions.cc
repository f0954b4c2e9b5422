#include "core/rds/clusters/cluster_actions.h"

#include <absl/strings/match.h>

#include "core/control/store/spec/identifier_annotations.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/action/engine.h"
#include "core/rds/action/identifier.h"
#include "core/rds/clusters/cluster_options.h"
#include "core/rds/clusters/derived_settings.h"
#include "core/rds/clusters/descriptions.h"
#include "core/rds/clusters/fixed_parameters.h"
#include "core/rds/clusters/locked_cluster.h"
#include "core/rds/clusters/master_password.h"
#include "core/rds/clusters/pending_modifications.h"
#include "core/rds/events/subscriptions.h"
#include "core/rds/global/global_cluster.h"
#include "core/rds/protocol/pagination.h"
#include "core/rds/secrets/managed_secret.h"
#include "core/rds/snapshots/snapshot_lookup.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kHttpEndpointResourceNotFound{"ResourceNotFoundFault", 404};
constexpr ErrorCode kInvalidHttpEndpointResourceState{"InvalidResourceStateFault"};

bool ClusterMatches(const Filters& filters, const Account& account, const DbCluster& cluster) {
  const std::string name = cluster.identifier();
  return filters.Match("db-cluster-id", {name, account.ArnOf("cluster", name)}) &&
         filters.Match("db-cluster-resource-id", {ClusterResourceId(cluster.json())}) &&
         filters.Match("clone-group-id", {cluster.json().at("clone_group").get<std::string>()}) &&
         filters.Match("engine", {FamilyIn(cluster.json()).engine->name}) &&
         filters.Match("domain", {});
}

Json DescribeDbClusters(const Call& call) {
  const Filters filters(call.parameters, {"clone-group-id", "db-cluster-id",
                                          "db-cluster-resource-id", "domain", "engine"});
  KeyedItems items;
  for (Json& description : RequestedOrAllClusters(call)) {
    const DbCluster cluster(std::move(description));
    if (!ClusterMatches(filters, call.account, cluster)) continue;
    Json& shape = items[cluster.identifier()] = ClusterShape(call.account, cluster);
    if (cluster.is_global_member())
      shape.update(MembershipShape(GlobalCluster::List(call), cluster.id()));
  }
  return Paginate(call.parameters, items, "DBClusters", "DBCluster");
}

/// Renaming gives a cluster its `NewDBClusterIdentifier`. It changes the native ID, unless the two
/// already differ or another cluster has that ID. Then it changes only the annotation.
class Renaming {
 public:
  /// Throws if the identifier is invalid or in use.
  Renaming(const Call& call, const DbCluster& cluster) : call_(call), id_(cluster.id()) {
    if (!call.parameters.Has("NewDBClusterIdentifier")) return;
    identifier_ = NewIdentifier(call.parameters, "NewDBClusterIdentifier");
    const Json clusters = call.control.ListClusters();
    for (const Json& other : clusters)
      if (other.at("id") != id_ && absl::EqualsIgnoreCase(ClusterIdentifier(other), identifier_))
        throw AwsError(kClusterAlreadyExists, "DBCluster {} already exists.", identifier_);
    changes_id_ =
        cluster.identifier() == id_ && UnusedNativeId(identifier_, clusters) == identifier_;
  }

  bool changes_id() const { return changes_id_; }
  void AddAnnotation(Json* config) const {
    if (identifier_.empty() || changes_id_) return;
    (*config)["annotations"][control::kClusterIdentifierAnnotation] =
        identifier_ == id_ ? Json() : Json(identifier_);
  }
  /// Restarts the cluster under its new ID, and returns its description.
  DbCluster ChangeId() const {
    call_.control.Send(id_, {.method = "POST",
                             .path = "/v1/clusters/" + id_ + "/rename",
                             .body = {{"new_id", identifier_}}});
    return DbCluster(ReadCluster(call_.control, identifier_));
  }

 private:
  const Call& call_;
  const std::string id_;
  std::string identifier_;  // It is empty if the request keeps the present one.
  bool changes_id_ = false;
};

/// Returns the member `config` of the native request for the parameters of ModifyDBCluster.
Json ParseClusterChanges(const Call& call, const DbCluster& cluster) {
  Json config = ParseClusterOptions(call, cluster);
  if (const auto name = call.parameters.Text("DBInstanceParameterGroupName")) {
    const Json group = ParameterGroupValue(call, GroupType::kInstanceParameters, *name);
    for (const Json& instance : cluster.instances())
      if (instance.at("scaled") == false)
        config["instances"][instance.value("id", "")]["parameter_group"] = group;
  }
  return config;
}

Json SetHttpEndpoint(const Call& call, bool enabled) {
  const std::string arn = call.parameters.RequiredText("ResourceArn");
  try {
    LockedCluster cluster(call, FindCluster(call.control, call.account, arn).at("id"));
    cluster->CheckRunning();
    cluster.Modify({{"config", {{"data_api", enabled}}}});
  } catch (const AwsError& error) {
    // These two actions have their own error codes.
    if (error.code().name == kClusterNotFound.name)
      throw AwsError(kHttpEndpointResourceNotFound, "{}", error.what());
    if (error.code().name == kInvalidClusterState.name)
      throw AwsError(kInvalidHttpEndpointResourceState, "{}", error.what());
    throw;
  }
  return {{"ResourceArn", arn}, {"HttpEndpointEnabled", enabled}};
}

Json EnableHttpEndpoint(const Call& call) { return SetHttpEndpoint(call, true); }
Json DisableHttpEndpoint(const Call& call) { return SetHttpEndpoint(call, false); }

Json StopDbCluster(const Call& call) {
  LockedCluster cluster(call, RequestedCluster(call).id());
  cluster->CheckRunning();
  cluster.StartOperation({.method = "POST", .path = "/v1/clusters/" + cluster->id() + "/stop"});
  return ClusterResult(call.account, *cluster, "stopping");
}

Json StartDbCluster(const Call& call) {
  LockedCluster cluster(call, RequestedCluster(call).id());
  if (cluster->has_failed_to_start())
    throw AwsError(kInvalidClusterState,
                   "DBCluster {} cannot start: {}. It starts by itself once this is corrected.",
                   cluster->identifier(), cluster->json().value("problem", ""));
  if (cluster->state() != "stopped")
    throw AwsError(kInvalidClusterState, "DBCluster {} is not stopped. Its status is {}.",
                   cluster->identifier(), cluster->Status());
  cluster.StartOperation({.method = "POST", .path = "/v1/clusters/" + cluster->id() + "/start"});
  return ClusterResult(call.account, *cluster, "starting");
}

Json FailoverDbCluster(const Call& call) {
  LockedCluster cluster(call, RequestedCluster(call).id());
  cluster->CheckRunning();
  ControlRequest request{.method = "POST", .path = "/v1/failover", .body = Json::object()};
  if (const auto name = call.parameters.Text("TargetDBInstanceIdentifier")) {
    const Json* const target = cluster->FindInstance(call.account.NameOf("db", *name));
    if (target == nullptr)
      throw AwsError(kInvalidParameterValue, "DBCluster {} has no instance {}.",
                     cluster->identifier(), *name);
    request.body["to"] = target->at("id");
    request.conflict = kInvalidInstanceState;
  } else if (cluster->instances().size() < 2) {
    throw AwsError(kInvalidClusterState, "DBCluster {} has no reader to fail over to.",
                   cluster->identifier());
  }
  cluster.Send(request);
  return ClusterResult(call.account, *cluster);
}

void CheckClusterCanBeDeleted(const DbCluster& cluster) {
  if (cluster.json().at("deletion_protection"))
    throw AwsError(
        kInvalidParameterCombination,
        "Cannot delete protected DBCluster {}. Disable deletion protection and try again.",
        cluster.identifier());
  if (cluster.is_global_member())
    throw AwsError(kInvalidClusterState,
                   "DBCluster {} is a member of a global cluster. Call RemoveFromGlobalCluster or "
                   "PromoteReadReplicaDBCluster first.",
                   cluster.identifier());
  if (cluster.Status() == "deleting")
    throw AwsError(kInvalidClusterState, "DBCluster {} is already being deleted.",
                   cluster.identifier());
  for (const Json& instance : cluster.instances())
    if (cluster.StatusOf(instance) != "deleting")
      throw AwsError(kInvalidClusterState,
                     "DBCluster {} cannot be deleted, because it still contains DB instances in "
                     "non-deleting state. Delete them first.",
                     cluster.identifier());
}

/// Returns the body of the native request that deletes a cluster.
Json ParseFinalSnapshot(const Call& call) {
  const bool skip = call.parameters.Bool("SkipFinalSnapshot").value_or(false);
  if (skip == call.parameters.Has("FinalDBSnapshotIdentifier"))
    throw AwsError(kInvalidParameterCombination,
                   "Specify exactly one of FinalDBSnapshotIdentifier and SkipFinalSnapshot.");
  if (skip) return {{"skip_final_snapshot", true}};
  const std::string name = NewIdentifier(call.parameters, "FinalDBSnapshotIdentifier");
  CheckSnapshotNameIsFree(call, name);
  return {{"final_snapshot", name}};
}

Json DeleteDbCluster(const Call& call) {
  CheckFixedParameters(call.parameters);
  LockedCluster cluster(call, RequestedCluster(call).id());
  const Json body = ParseFinalSnapshot(call);
  CheckClusterCanBeDeleted(*cluster);
  cluster.StartOperation(
      {.method = "DELETE", .path = "/v1/clusters/" + cluster->id(), .body = body});
  DeleteMasterUserSecret(call, MasterUserSecretArn(*cluster));
  return ClusterResult(call.account, *cluster, "deleting");
}

Json ApplyClusterModification(const Call& request, const Modification& modification,
                              LockedCluster& cluster) {
  const DbCluster before = *cluster;
  const Call call = request.WithParameters(modification.immediate());
  const Renaming renaming(call, before);
  Json change = Json::object(), keys = ParseClusterChanges(call, before);
  modification.AddPendingValues(&keys);
  renaming.AddAnnotation(&keys);
  if (const auto enabled = call.parameters.Bool("DeletionProtection");
      enabled && *enabled != before.json().at("deletion_protection"))
    change["deletion_protection"] = *enabled;
  const MasterPasswordChange password(call, before.id(), before.config().at("master_user"),
                                      MasterUserSecretArn(before));
  password.Apply(std::move(keys), [&](const Json& config) {
    if (!config.empty()) change["config"] = config;
    if (!change.empty()) cluster.Modify(change);
  });
  UpdateDerivedSettings(before, cluster);
  if (const auto identifier = call.parameters.Text("NewDBClusterIdentifier"))
    SubscribeToRenamedSource(call, "db-cluster", before.identifier(), *identifier);
  if (!renaming.changes_id()) return ClusterResult(call.account, *cluster);
  return ClusterResult(call.account, renaming.ChangeId(), "renaming");
}

}  // namespace

Json ModifyDbCluster(const Call& request) {
  LockedCluster cluster(request, RequestedCluster(request).id());
  const DbCluster& before = *cluster;
  before.CheckRunning();
  // The parameters that become pending are validated now.
  CheckEngineVersionChange(request.parameters, FamilyIn(before.json()));
  ParseClusterChanges(request, before);
  const Renaming requested(request, before);
  const Modification modification = Modification::OfCluster(request.parameters, before);
  try {
    return ApplyClusterModification(request, modification, cluster);
  } catch (const AwsError& error) {
    throw modification.Explain(error);
  }
}

void AddClusterActions(ActionTable& table) {
  table.Add(Service::kRds,
            {{"DescribeDBClusters",
              ApiRole::kViewer,
              {"DBClusterIdentifier", "Filters", "IncludeShared", "Marker", "MaxRecords"},
              DescribeDbClusters},
             {"ModifyDBCluster", ApiRole::kAdmin,
              ClusterOptionsAnd({"AllowMajorVersionUpgrade", "ApplyImmediately",
                                 "CloudwatchLogsExportConfiguration",
                                 "DBInstanceParameterGroupName", "ManageMasterUserPassword",
                                 "MasterUserAuthenticationType", "MasterUserPassword",
                                 "NewDBClusterIdentifier", "RotateMasterUserPassword"}),
              ModifyDbCluster},
             {"EnableHttpEndpoint", ApiRole::kAdmin, {"ResourceArn"}, EnableHttpEndpoint},
             {"DisableHttpEndpoint", ApiRole::kAdmin, {"ResourceArn"}, DisableHttpEndpoint},
             {"StopDBCluster", ApiRole::kAdmin, {"DBClusterIdentifier"}, StopDbCluster},
             {"StartDBCluster", ApiRole::kAdmin, {"DBClusterIdentifier"}, StartDbCluster},
             {"FailoverDBCluster",
              ApiRole::kOperator,
              {"DBClusterIdentifier", "TargetDBInstanceIdentifier"},
              FailoverDbCluster},
             {"DeleteDBCluster",
              ApiRole::kAdmin,
              {"DBClusterIdentifier", "DeleteAutomatedBackups", "FinalDBSnapshotIdentifier",
               "SkipFinalSnapshot"},
              DeleteDbCluster}});
}

}  // namespace sixfold::rds
