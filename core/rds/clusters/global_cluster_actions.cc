#include "core/rds/clusters/global_cluster_actions.h"

#include "core/cluster/config/feature_conflicts.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/action/engine.h"
#include "core/rds/action/identifier.h"
#include "core/rds/action/tags.h"
#include "core/rds/clusters/descriptions.h"
#include "core/rds/clusters/fixed_parameters.h"
#include "core/rds/clusters/locked_cluster.h"
#include "core/rds/global/global_cluster.h"
#include "core/rds/global/read_replicas.h"
#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kGlobalClusterAlreadyExists{"GlobalClusterAlreadyExistsFault"};

GlobalCluster RequestedGlobalCluster(const Call& call) {
  return GlobalCluster::Find(call, call.parameters.RequiredText("GlobalClusterIdentifier"));
}

Json GlobalClusterResult(const GlobalCluster& global) {
  return {{"GlobalCluster", global.Shape()}};
}

std::string UnusedGlobalIdentifier(const Call& call, std::string_view parameter) {
  std::string id = NewIdentifier(call.parameters, parameter);
  for (const GlobalCluster& other : GlobalCluster::List(call))
    if (other.id() == id)
      throw AwsError(kGlobalClusterAlreadyExists, "Global cluster {} already exists.", id);
  return id;
}

const Json& RequestedMember(const Call& call, const GlobalCluster& global, const char* parameter) {
  const std::string identifier = call.parameters.RequiredText(parameter);
  if (const Json* member = global.FindMember(identifier)) return *member;
  throw AwsError(kClusterNotFound, "DBCluster {} is not a member of the global cluster {}.",
                 identifier, global.id());
}

/// Adds the source cluster, and the properties that the global cluster takes from it, to `body`.
void AddGlobalSource(const Call& call, const std::string& identifier, Json* body) {
  for (const char* name : {"DatabaseName", "StorageEncrypted"})
    if (call.parameters.Has(name))
      throw AwsError(kInvalidParameterCombination,
                     "{} cannot be specified together with SourceDBClusterIdentifier.", name);
  const DbCluster source(FindCluster(call.control, call.account, identifier));
  source.CheckRunning();
  (*body)["source"] = source.id();
  Json& annotations = (*body)["annotations"];
  if (source.is_encrypted()) annotations["StorageEncrypted"] = "true";
  if (const Json& name = source.config().at("database_name"); name != "")
    annotations["DatabaseName"] = name;
}

Json CreateGlobalCluster(const Call& call) {
  const Parameters& parameters = call.parameters;
  CheckFixedParameters(parameters);
  const EngineTraits& engine = RequestedEngine(parameters, kDefaultEngine);
  if (const Status has = CheckEngineHas(engine, Feature::kGlobalMember); !has.ok())
    throw AwsError(kInvalidParameterValue, "Cannot create the global cluster: {}.", MessageOf(has));
  RequestedFamily(parameters, engine);
  Json body{{"id", UnusedGlobalIdentifier(call, "GlobalClusterIdentifier")},
            {"deletion_protection", parameters.Bool("DeletionProtection").value_or(false)},
            {"tags", ParseTags(parameters)},
            {"annotations", {{kAwsRegionAnnotation, call.account.region}}}};
  for (const char* name : {"DatabaseName", "EngineLifecycleSupport", "EngineVersion"})
    if (const auto value = parameters.Text(name)) body["annotations"][name] = *value;
  if (parameters.Bool("StorageEncrypted") == true) body["annotations"]["StorageEncrypted"] = "true";
  if (const auto source = parameters.Text("SourceDBClusterIdentifier")) {
    AddGlobalSource(call, *source, &body);
  } else {
    parameters.RequiredText("Engine");
  }
  const ControlRequest request{.method = "POST", .path = "/v1/global_clusters", .body = body};
  return GlobalClusterResult(
      {call, call.control.Send(call.control.default_owner(), request).at("global_cluster")});
}

/// Returns true if each kind of filter that the request has selects some member.
bool GlobalClusterMatches(const Filters& filters, const GlobalCluster& global) {
  bool has_region = filters.Match("region", {});
  bool has_cluster = filters.Match("db-cluster-id", {});
  for (const Json& member : global.members()) {
    has_region |= filters.Match("region", {global.RegionOf(member)});
    has_cluster |= filters.Match("db-cluster-id",
                                 {member.at("cluster").get<std::string>(), global.ArnOf(member)});
  }
  return has_region && has_cluster;
}

Json DescribeGlobalClusters(const Call& call) {
  // The API reference omits db-cluster-id, but RDS accepts it. Terraform sends it for each cluster.
  const Filters filters(call.parameters, {"db-cluster-id", "region"});
  const bool wants_all = call.parameters.Text("GlobalClusterIdentifier").value_or("").empty();
  KeyedItems items;
  for (const GlobalCluster& global :
       wants_all ? GlobalCluster::List(call) : std::vector{RequestedGlobalCluster(call)}) {
    if (GlobalClusterMatches(filters, global)) items[global.id()] = global.Shape();
  }
  return Paginate(call.parameters, items, "GlobalClusters", "GlobalClusterMember");
}

Json ModifyGlobalCluster(const Call& call) {
  CheckFixedParameters(call.parameters);
  const GlobalCluster global = RequestedGlobalCluster(call);
  if (const EngineFamily family = global.Family();
      RequestedFamily(call.parameters, *family.engine).value_or(family) != family)
    throw AwsError(kInvalidParameterCombination,
                   "To change the major version of a global cluster, call ModifyDBCluster for its "
                   "primary cluster. The secondary clusters follow it.");
  Json change = Json::object();
  if (call.parameters.Text("NewGlobalClusterIdentifier").value_or(global.id()) != global.id())
    change["id"] = UnusedGlobalIdentifier(call, "NewGlobalClusterIdentifier");
  if (const auto enabled = call.parameters.Bool("DeletionProtection"))
    change["deletion_protection"] = *enabled;
  if (change.empty()) return GlobalClusterResult(global);
  return GlobalClusterResult(
      {call, global.Send({.method = "PUT", .body = change}).at("global_cluster")});
}

Json DeleteGlobalCluster(const Call& call) {
  const GlobalCluster global = RequestedGlobalCluster(call);
  if (global.json().at("deletion_protection"))
    throw AwsError(kInvalidParameterCombination,
                   "Cannot delete protected global cluster {}. Disable deletion protection and try "
                   "again.",
                   global.id());
  global.Send({.method = "DELETE"});
  Json result = GlobalClusterResult(global);
  result["GlobalCluster"]["Status"] = "deleting";
  return result;
}

/// Runs an operation for the member that `parameter` names, and describes the global cluster.
Json ChangeMember(const Call& call, const std::string& operation, const char* parameter) {
  const GlobalCluster global = RequestedGlobalCluster(call);
  const Json& member = RequestedMember(call, global, parameter);
  if (operation != "detach" && member.at("role") == "primary")
    throw AwsError(kInvalidClusterState, "DBCluster {} is already the primary of {}.",
                   global.ArnOf(member), global.id());
  global.RunOperation(operation, member);
  return GlobalClusterResult(GlobalCluster::Find(call, global.id()));
}

Json RemoveFromGlobalCluster(const Call& call) {
  return ChangeMember(call, "detach", "DbClusterIdentifier");
}

Json SwitchoverGlobalCluster(const Call& call) {
  return ChangeMember(call, "switchover", "TargetDbClusterIdentifier");
}

/// As in RDS, this is a switchover unless the request accepts the loss of data.
Json FailoverGlobalCluster(const Call& call) {
  const bool allows_loss = call.parameters.Bool("AllowDataLoss").value_or(false);
  if (allows_loss && call.parameters.Bool("Switchover").value_or(false))
    throw AwsError(kInvalidParameterCombination,
                   "Specify only one of AllowDataLoss and Switchover.");
  return ChangeMember(call, allows_loss ? "failover" : "switchover", "TargetDbClusterIdentifier");
}

Json PromoteReadReplicaDbCluster(const Call& call) {
  const std::string id = RequestedCluster(call).id();
  PromoteReadReplica(call, id);
  return ClusterResult(call.account, DbCluster(ReadCluster(call.control, id)));
}

}  // namespace

void AddGlobalClusterActions(ActionTable& table) {
  table.Add(
      Service::kRds,
      {{"CreateGlobalCluster",
        ApiRole::kAdmin,
        {"DatabaseName", "DeletionProtection", "Engine", "EngineLifecycleSupport", "EngineVersion",
         "GlobalClusterIdentifier", "SourceDBClusterIdentifier", "StorageEncrypted", "Tags"},
        CreateGlobalCluster},
       {"DescribeGlobalClusters",
        ApiRole::kViewer,
        {"Filters", "GlobalClusterIdentifier", "Marker", "MaxRecords"},
        DescribeGlobalClusters},
       {"ModifyGlobalCluster",
        ApiRole::kAdmin,
        {"AllowMajorVersionUpgrade", "DeletionProtection", "EngineVersion",
         "GlobalClusterIdentifier", "NewGlobalClusterIdentifier"},
        ModifyGlobalCluster},
       {"DeleteGlobalCluster", ApiRole::kAdmin, {"GlobalClusterIdentifier"}, DeleteGlobalCluster},
       {"RemoveFromGlobalCluster",
        ApiRole::kAdmin,
        {"DbClusterIdentifier", "GlobalClusterIdentifier"},
        RemoveFromGlobalCluster},
       {"SwitchoverGlobalCluster",
        ApiRole::kOperator,
        {"GlobalClusterIdentifier", "TargetDbClusterIdentifier"},
        SwitchoverGlobalCluster},
       {"FailoverGlobalCluster",
        ApiRole::kAdmin,
        {"AllowDataLoss", "GlobalClusterIdentifier", "Switchover", "TargetDbClusterIdentifier"},
        FailoverGlobalCluster},
       {"PromoteReadReplicaDBCluster",
        ApiRole::kAdmin,
        {"DBClusterIdentifier"},
        PromoteReadReplicaDbCluster}});
}

}  // namespace sixfold::rds
