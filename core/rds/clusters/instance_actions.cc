#include "core/rds/clusters/instance_actions.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>

#include "core/cluster/config/size_class.h"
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
#include "core/rds/clusters/fixed_parameters.h"
#include "core/rds/clusters/locked_cluster.h"
#include "core/rds/clusters/pending_modifications.h"
#include "core/rds/clusters/stored_parameters.h"
#include "core/rds/events/subscriptions.h"
#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kInstanceAlreadyExists{"DBInstanceAlreadyExists"};
constexpr ErrorCode kInstanceQuotaExceeded{"InstanceQuotaExceeded"};
constexpr int64_t kMaxPromotionTier = 15;

InstanceInCluster RequestedInstance(const Call& call) {
  return FindInstance(call.control, call.account,
                      call.parameters.RequiredText("DBInstanceIdentifier"));
}

Json InstanceResult(const Call& call, const DbCluster& cluster, const std::string& id) {
  return {{"DBInstance", InstanceShape(call, cluster, cluster.InstanceWithId(id))}};
}

void CheckInstanceCanChange(const DbCluster& cluster, const std::string& id) {
  const std::string status = cluster.StatusOf(cluster.InstanceWithId(id));
  if (cluster.state() != "available" || status == "deleting")
    throw AwsError(kInvalidInstanceState, "DBInstance {} is not available. Its status is {}.", id,
                   status);
}

void CheckInstanceClass(const DbCluster& cluster, const std::string& name) {
  if (name == kServerlessClass && !cluster.has_capacity_range())
    throw AwsError(kInvalidClusterState,
                   "Set the ServerlessV2ScalingConfiguration of DBCluster {} before using the "
                   "class {}.",
                   cluster.id(), name);
  if (name != kServerlessClass && FindSizeClass(name) == nullptr)
    throw AwsError(kInvalidParameterValue,
                   "Invalid DB instance class: {}. DescribeOrderableDBInstanceOptions lists the "
                   "classes.",
                   name);
}

/// Refuses a value for an option of the cluster that differs from the cluster's own.
void CheckSameAsInCluster(const Parameters& parameters, const char* name, const Json& in_cluster) {
  const auto value = parameters.Text(name);
  if (!value) return;
  if (!in_cluster.is_string() || !absl::EqualsIgnoreCase(*value, in_cluster.get<std::string>()))
    throw AwsError(kInvalidParameterCombination,
                   "An instance has the {} of its cluster. Set it on the cluster instead.", name);
}

/// Validates the options that CreateDBInstance and ModifyDBInstance have in common, and returns the
/// instance's configuration keys. `present_class` is empty for a new instance.
Json ParseInstanceOptions(const Call& call, const DbCluster& cluster,
                          const std::string& present_class) {
  const Parameters& parameters = call.parameters;
  CheckFixedParameters(parameters);
  RequestedFamily(parameters, *FamilyIn(cluster.json()).engine);
  CheckInstanceEncryption(parameters, cluster);
  CheckSameAsInCluster(parameters, "DBSubnetGroupName",
                       StoredParameters(cluster.config()).SubnetGroup());
  CheckInsightsKey(parameters, cluster);
  if (!parameters.Text("OptionGroupName").value_or("default:").starts_with("default:"))
    throw AwsError(ErrorCode{"OptionGroupNotFoundFault", 404},
                   "Sixfold has only the default option group. Omit OptionGroupName.");
  Json keys = Json::object();
  if (const auto name = parameters.Text("DBInstanceClass"); name && *name != present_class) {
    CheckInstanceClass(cluster, *name);
    keys["class"] = *name;
  }
  if (const auto tier = parameters.Integer("PromotionTier", 0, kMaxPromotionTier))
    keys["tier"] = *tier;
  if (const auto group = parameters.Text("DBParameterGroupName"))
    keys["parameter_group"] = ParameterGroupValue(call, GroupType::kInstanceParameters, *group);
  if (Json stored = ParseStoredParameters(parameters); !stored.empty())
    keys["annotations"] = std::move(stored);
  if (const auto window = parameters.Text("PreferredMaintenanceWindow"))
    keys["annotations"]["PreferredMaintenanceWindow"] = CheckedMaintenanceWindow(*window);
  return keys;
}

/// Returns the configuration keys for the parameters of ModifyDBInstance.
Json ParseInstanceChanges(const Call& call, const DbCluster& cluster, const Json& instance) {
  Json keys = ParseInstanceOptions(call, cluster, cluster.ClassOf(instance));
  if (!call.parameters.Has("NewDBInstanceIdentifier")) return keys;
  const std::string name = NewIdentifier(call.parameters, "NewDBInstanceIdentifier");
  if (name == InstanceIdentifier(instance)) return keys;
  if (!FindInstances(call.control, call.account, name).empty())
    throw AwsError(kInstanceAlreadyExists, "DBInstance {} already exists.", name);
  keys["annotations"][control::kInstanceIdentifierAnnotation] =
      instance.at("id") == name ? Json() : Json(name);
  return keys;
}

/// Returns the body of the native request that adds an instance and its endpoint.
Json ParseNewInstance(const Call& call, const DbCluster& cluster, const std::string& name) {
  const std::string id = UnusedNativeId(name, cluster.instances());
  Json body{{"id", id}, {"endpoint", true}, {"tags", ParseTags(call.parameters)}};
  body.merge_patch(ParseInstanceOptions(call, cluster, /*present_class=*/""));
  if (id != name) body["annotations"][control::kInstanceIdentifierAnnotation] = name;
  AvailabilityZones(cluster).ParseForNewInstance(call.parameters, &body);
  return body;
}

Json CreateDbInstance(const Call& call) {
  const std::string id = NewIdentifier(call.parameters, "DBInstanceIdentifier");
  call.parameters.RequiredText("Engine");
  call.parameters.RequiredText("DBInstanceClass");
  // Scripts commonly add the first instance without waiting for the cluster, as AWS allows.
  const std::string cluster_id = AwaitCreation(call, RequestedCluster(call)).id();
  const auto identifier_guard = call.locks.Lock("db", id);
  LockedCluster cluster(call, cluster_id);
  if (!FindInstances(call.control, call.account, id).empty())
    throw AwsError(kInstanceAlreadyExists, "DBInstance {} already exists.", id);
  const Json body = ParseNewInstance(call, *cluster, id);
  cluster->CheckRunning();
  if (cluster->instances().size() >= kMaxInstances)
    throw AwsError(kInstanceQuotaExceeded, "A cluster can have at most {} instances.",
                   kMaxInstances);
  const DbCluster before = *cluster;
  cluster.Send({.method = "POST",
                .path = "/v1/instances",
                .body = body,
                .not_found = kInvalidParameterValue});
  UpdateDerivedSettings(before, cluster);
  return InstanceResult(call, *cluster, body.at("id"));
}

bool InstanceMatches(const Filters& filters, const Account& account, const DbCluster& cluster,
                     const Json& instance) {
  const std::string id = InstanceIdentifier(instance), owner = cluster.identifier();
  return filters.Match("db-cluster-id", {owner, account.ArnOf("cluster", owner)}) &&
         filters.Match("db-instance-id", {id, account.ArnOf("db", id)}) &&
         filters.Match("dbi-resource-id", {InstanceResourceId(cluster.json(), instance)}) &&
         filters.Match("engine", {FamilyIn(cluster.json()).engine->name}) &&
         filters.Match("domain", {});
}

Json DescribeDbInstances(const Call& call) {
  const Filters filters(call.parameters,
                        {"db-cluster-id", "db-instance-id", "dbi-resource-id", "domain", "engine"});
  KeyedItems items;
  const auto add = [&](const DbCluster& cluster, const Json& instance) {
    if (InstanceMatches(filters, call.account, cluster, instance))
      items[InstanceIdentifier(instance) + " " + cluster.id()] =
          InstanceShape(call, cluster, instance);
  };
  if (const std::string id = call.parameters.Text("DBInstanceIdentifier").value_or("");
      id.empty()) {
    for (Json& description : call.control.ListClusters()) {
      const DbCluster cluster(std::move(description));
      for (const Json& instance : cluster.instances()) add(cluster, instance);
    }
  } else {
    const std::vector<InstanceInCluster> found = FindInstances(call.control, call.account, id);
    if (found.empty()) throw AwsError(kInstanceNotFound, "DBInstance {} not found.", id);
    for (const InstanceInCluster& each : found) add(DbCluster(each.cluster), each.instance);
  }
  return Paginate(call.parameters, items, "DBInstances", "DBInstance");
}

Json RebootDbInstance(const Call& call) {
  CheckFixedParameters(call.parameters);
  const InstanceInCluster found = RequestedInstance(call);
  const std::string id = found.instance.at("id");
  LockedCluster cluster(call, found.cluster.at("id"));
  CheckInstanceCanChange(*cluster, id);
  cluster.Send({.method = "POST",
                .path = "/v1/instances/" + id + "/reboot",
                .not_found = kInstanceNotFound,
                .conflict = kInvalidInstanceState});
  return InstanceResult(call, *cluster, id);
}

Json DeleteDbInstance(const Call& call) {
  const InstanceInCluster found = RequestedInstance(call);
  const std::string id = found.instance.at("id");
  LockedCluster cluster(call, found.cluster.at("id"));
  cluster->CheckRunning();
  CheckInstanceCanChange(*cluster, id);
  const DbCluster before = *cluster;
  Json result = InstanceResult(call, before, id);
  cluster.Send({.method = "DELETE",
                .path = "/v1/instances/" + id,
                .body = {{"cascade", true}},
                .not_found = kInstanceNotFound,
                .conflict = kInvalidInstanceState});
  UpdateDerivedSettings(before, cluster);
  result["DBInstance"]["DBInstanceStatus"] = "deleting";
  return result;
}

std::vector<std::string_view> InstanceOptionsAnd(std::vector<std::string_view> others) {
  others.insert(others.end(), {"AutoMinorVersionUpgrade",
                               "CACertificateIdentifier",
                               "CopyTagsToSnapshot",
                               "DBInstanceClass",
                               "DBInstanceIdentifier",
                               "DBParameterGroupName",
                               "DBSubnetGroupName",
                               "DatabaseInsightsMode",
                               "EnablePerformanceInsights",
                               "Engine",
                               "EngineVersion",
                               "LicenseModel",
                               "MonitoringInterval",
                               "MonitoringRoleArn",
                               "MultiAZ",
                               "NetworkType",
                               "OptionGroupName",
                               "PerformanceInsightsKMSKeyId",
                               "PerformanceInsightsRetentionPeriod",
                               "PreferredMaintenanceWindow",
                               "PromotionTier",
                               "PubliclyAccessible",
                               "StorageType"});
  return others;
}

}  // namespace

Json ModifyDbInstance(const Call& request) {
  const InstanceInCluster found = RequestedInstance(request);
  const std::string id = found.instance.at("id");
  // This is the lock that CreateDBInstance takes for the identifier that the instance is to have.
  const Json pending = PendingModifiedValues(found.instance);
  const auto identifier_guard = request.locks.Lock(
      "db", absl::AsciiStrToLower(request.parameters.Text("NewDBInstanceIdentifier")
                                      .value_or(pending.value("DBInstanceIdentifier", id))));
  LockedCluster cluster(request, found.cluster.at("id"));
  const DbCluster before = *cluster;
  CheckInstanceCanChange(before, id);
  const Json& instance = before.InstanceWithId(id);
  ParseInstanceChanges(request, before, instance);  // It validates those that become pending too.
  const Modification modification = Modification::OfInstance(request.parameters, before, instance);
  try {
    Json keys =
        ParseInstanceChanges(request.WithParameters(modification.immediate()), before, instance);
    modification.AddPendingValues(&keys);
    if (!keys.empty()) cluster.Modify({{"config", {{"instances", {{id, keys}}}}}});
  } catch (const AwsError& error) {
    throw modification.Explain(error);
  }
  UpdateDerivedSettings(before, cluster);
  if (const auto identifier = modification.immediate().Text("NewDBInstanceIdentifier"))
    SubscribeToRenamedSource(request, "db-instance", InstanceIdentifier(instance), *identifier);
  return InstanceResult(request, *cluster, id);
}

void AddInstanceActions(ActionTable& table) {
  table.Add(
      Service::kRds,
      {{"CreateDBInstance", ApiRole::kAdmin,
        InstanceOptionsAnd({"AvailabilityZone", "DBClusterIdentifier", "StorageEncrypted", "Tags"}),
        CreateDbInstance},
       {"DescribeDBInstances",
        ApiRole::kViewer,
        {"DBInstanceIdentifier", "Filters", "Marker", "MaxRecords"},
        DescribeDbInstances},
       {"ModifyDBInstance", ApiRole::kAdmin,
        InstanceOptionsAnd({"AllowMajorVersionUpgrade", "ApplyImmediately",
                            "CertificateRotationRestart", "NewDBInstanceIdentifier"}),
        ModifyDbInstance},
       {"RebootDBInstance",
        ApiRole::kOperator,
        {"DBInstanceIdentifier", "ForceFailover"},
        RebootDbInstance},
       // As in Aurora, backups and snapshots belong to the cluster, so the options have no effect.
       {"DeleteDBInstance",
        ApiRole::kAdmin,
        {"DBInstanceIdentifier", "DeleteAutomatedBackups", "SkipFinalSnapshot"},
        DeleteDbInstance}});
}

}  // namespace sixfold::rds
