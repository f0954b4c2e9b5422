#include "core/rds/clusters/cluster_actions.h"

#include <absl/strings/match.h>

#include "core/rds/action/cluster_lookup.h"
#include "core/rds/action/engine.h"
#include "core/rds/action/identifier.h"
#include "core/rds/clusters/cluster_options.h"
#include "core/rds/clusters/descriptions.h"
#include "core/rds/clusters/fixed_parameters.h"
#include "core/rds/clusters/locked_cluster.h"
#include "core/rds/clusters/master_password.h"
#include "core/rds/global/global_cluster.h"
#include "core/rds/protocol/pagination.h"
#include "core/rds/secrets/managed_secret.h"
#include "core/rds/snapshots/snapshot_lookup.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kHttpEndpointResourceNotFound{"ResourceNotFoundFault", 404};
constexpr ErrorCode kInvalidHttpEndpointResourceState{"InvalidResourceStateFault"};

bool ClusterMatches(const Filters& filters, const Account& account, const DbCluster& cluster) {
  return filters.Match("db-cluster-id", {cluster.id(), account.ArnOf("cluster", cluster.id())}) &&
         filters.Match("db-cluster-resource-id", {ClusterResourceId(cluster.json())}) &&
         filters.Match("clone-group-id", {cluster.json().at("clone_group").get<std::string>()}) &&
         filters.Match("engine", {kEngine}) && filters.Match("domain", {});
}

Json DescribeDbClusters(const Call& call) {
  const Filters filters(call.parameters, {"clone-group-id", "db-cluster-id",
                                          "db-cluster-resource-id", "domain", "engine"});
  KeyedItems items;
  for (Json& description : RequestedOrAllClusters(call)) {
    const DbCluster cluster(std::move(description));
    if (!ClusterMatches(filters, call.account, cluster)) continue;
    Json& shape = items[cluster.id()] = ClusterShape(call.account, cluster);
    if (cluster.is_global_member())
      shape.update(MembershipShape(GlobalCluster::List(call), cluster.id()));
  }
  return Paginate(call.parameters, items, "DBClusters", "DBCluster");
}

/// Returns the identifier that the cluster is to have. Throws if it is invalid or in use.
std::string RequestedNewId(const Call& call, const DbCluster& cluster) {
  if (!call.parameters.Has("NewDBClusterIdentifier")) return cluster.id();
  std::string id = NewIdentifier(call.parameters, "NewDBClusterIdentifier");
  for (const Json& other : call.control.ListClusters())
    if (other.at("id") != cluster.id() &&
        absl::EqualsIgnoreCase(other.at("id").get<std::string>(), id))
      throw AwsError(kClusterAlreadyExists, "DBCluster {} already exists.", id);
  if (id != cluster.id() && !call.parameters.Bool("ApplyImmediately").value_or(false))
    throw AwsError(kInvalidParameterCombination,
                   "NewDBClusterIdentifier restarts the cluster, and requires ApplyImmediately.");
  return id;
}

Json ModifyDbCluster(const Call& call) {
  LockedCluster cluster(call, RequestedCluster(call).id());
  cluster->CheckRunning();
  CheckEngineVersionChange(call.parameters, EngineVersionIn(cluster->json()));
  const std::string new_id = RequestedNewId(call, *cluster);
  Json change = Json::object();
  if (const auto enabled = call.parameters.Bool("DeletionProtection");
      enabled && *enabled != cluster->json().at("deletion_protection"))
    change["deletion_protection"] = *enabled;
  const MasterPasswordChange password(call, cluster->id(), cluster->config().at("master_user"),
                                      MasterUserSecretArn(*cluster));
  password.Apply(ParseClusterOptions(call, *cluster), [&](const Json& config) {
    if (!config.empty()) change["config"] = config;
    if (!change.empty()) cluster.Modify(change);
  });
  if (new_id == cluster->id()) return ClusterResult(call.account, *cluster);
  call.control.Send(cluster->id(), {.method = "POST",
                                    .path = "/v1/clusters/" + cluster->id() + "/rename",
                                    .body = {{"new_id", new_id}}});
  return ClusterResult(call.account, DbCluster(ReadCluster(call.control, new_id)), "renaming");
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
  if (cluster->state() != "stopped")
    throw AwsError(kInvalidClusterState, "DBCluster {} is not stopped. Its status is {}.",
                   cluster->id(), cluster->Status());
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
      throw AwsError(kInvalidParameterValue, "DBCluster {} has no instance {}.", cluster->id(),
                     *name);
    request.body["to"] = target->at("id");
    request.conflict = kInvalidInstanceState;
  } else if (cluster->instances().size() < 2) {
    throw AwsError(kInvalidClusterState, "DBCluster {} has no reader to fail over to.",
                   cluster->id());
  }
  cluster.Send(request);
  return ClusterResult(call.account, *cluster);
}

void CheckClusterCanBeDeleted(const DbCluster& cluster) {
  if (cluster.json().at("deletion_protection"))
    throw AwsError(
        kInvalidParameterCombination,
        "Cannot delete protected DBCluster {}. Disable deletion protection and try again.",
        cluster.id());
  if (cluster.is_global_member())
    throw AwsError(kInvalidClusterState,
                   "DBCluster {} is a member of a global cluster. Call RemoveFromGlobalCluster or "
                   "PromoteReadReplicaDBCluster first.",
                   cluster.id());
  if (cluster.Status() == "deleting")
    throw AwsError(kInvalidClusterState, "DBCluster {} is already being deleted.", cluster.id());
  for (const Json& instance : cluster.instances())
    if (cluster.StatusOf(instance) != "deleting")
      throw AwsError(kInvalidClusterState,
                     "DBCluster {} cannot be deleted, because it still contains DB instances in "
                     "non-deleting state. Delete them first.",
                     cluster.id());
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

}  // namespace

void AddClusterActions(ActionTable& table) {
  table.Add(Service::kRds,
            {{"DescribeDBClusters",
              ApiRole::kViewer,
              {"DBClusterIdentifier", "Filters", "IncludeShared", "Marker", "MaxRecords"},
              DescribeDbClusters},
             {"ModifyDBCluster", ApiRole::kAdmin,
              ClusterOptionsAnd({"AllowMajorVersionUpgrade", "ApplyImmediately",
                                 "CloudwatchLogsExportConfiguration", "ManageMasterUserPassword",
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
