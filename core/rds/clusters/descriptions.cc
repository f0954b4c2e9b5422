#include "core/rds/clusters/descriptions.h"

#include <absl/strings/ascii.h>

#include <set>

#include "core/control/store/resources/parameter_group.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/action/engine.h"
#include "core/rds/action/tags.h"
#include "core/rds/clusters/fixed_parameters.h"
#include "core/rds/clusters/master_password.h"
#include "core/rds/clusters/stored_parameters.h"
#include "core/rds/groups/group_resources.h"

namespace sixfold::rds {
namespace {

// The native API uses "" and 0 for values that are not set.
Json NonEmptyOr(const Json& text, const Json& otherwise = nullptr) {
  return text == "" ? otherwise : text;
}
Json TimestampIfSet(const Json& unix_us) { return unix_us == 0 ? Json() : Timestamp(unix_us); }

const char* ParameterApplyStatusOf(const Json& instance) {
  return instance.at("pending_reboot").empty() ? "in-sync" : "pending-reboot";
}

/// Returns the members that an instance shares with its cluster.
Json SharedShapeMembers(const DbCluster& cluster) {
  const Json& config = cluster.config();
  const StoredParameters stored(config);
  return {
      {"DBClusterIdentifier", cluster.id()},
      {"Engine", kEngine},
      {"EngineVersion", DescribedEngineVersion(cluster.json())},
      {"EngineLifecycleSupport", stored.Text("EngineLifecycleSupport")},
      {"MasterUsername", config.at("master_user")},
      {"IAMDatabaseAuthenticationEnabled", config.at("iam_authentication")},
      {"AllocatedStorage", 1},  // Aurora always reports 1, because a volume has no fixed size.
      {"StorageEncrypted", cluster.is_encrypted()},
      {"KmsKeyId", cluster.KmsKeyId()},
      {"NetworkType", kNetworkType},
      {"VpcSecurityGroups", stored.SecurityGroups()},
      {"BackupRetentionPeriod",
       cluster.has_backup() ? config.at("backup").at("retention_days") : Json(0)},
      {"PreferredBackupWindow", stored.Text("PreferredBackupWindow")},
      {"PreferredMaintenanceWindow", config.at("maintenance_window")},
      {"MonitoringInterval", 0},
      {"DatabaseInsightsMode", kDatabaseInsightsMode},
  };
}

/// Adds the members for the stored parameters that a cluster and an instance each have.
void AddStoredShapeMembers(const StoredParameters& stored, Json* shape) {
  const bool insights = stored.Flag("EnablePerformanceInsights");
  shape->update({
      {"AutoMinorVersionUpgrade", stored.Flag("AutoMinorVersionUpgrade", true)},
      {"CopyTagsToSnapshot", stored.Flag("CopyTagsToSnapshot")},
      {"PerformanceInsightsEnabled", insights},
      {"PerformanceInsightsRetentionPeriod",
       insights ? Json(kPerformanceInsightsRetentionDays) : Json()},
  });
}

void AddClusterEndpoints(const DbCluster& cluster, Json* shape) {
  for (const Json& endpoint : cluster.endpoints()) {
    if (endpoint.at("port") == 0) continue;  // RDS cannot describe a Unix socket.
    const std::string name = cluster.NameInDescriptions(endpoint);
    // If several endpoints have the same type, emplace() keeps the first one.
    if (endpoint.at("type") == "cluster") shape->emplace("Endpoint", name);
    if (endpoint.at("type") == "reader") shape->emplace("ReaderEndpoint", name);
    if (endpoint.at("type") == "custom") (*shape)["CustomEndpoints"].push_back(name);
  }
  (*shape)["Port"] = cluster.json().at("port");
}

void AddClusterMembers(const DbCluster& cluster, Json* shape) {
  Json members = Json::array(), all_azs = Json::array();
  std::set<std::string> used_azs;
  for (const Json& instance : cluster.instances()) {
    members.push_back({{"DBInstanceIdentifier", instance.at("id")},
                       {"IsClusterWriter", instance.at("role") == "writer"},
                       {"DBClusterParameterGroupStatus", ParameterApplyStatusOf(instance)},
                       {"PromotionTier", instance.at("tier")}});
    used_azs.insert(instance.at("az").get<std::string>());
  }
  for (const Json& az : cluster.config().at("azs")) all_azs.push_back(az.at("name"));
  (*shape)["DBClusterMembers"] = List("DBClusterMember", std::move(members));
  (*shape)["AvailabilityZones"] = List("AvailabilityZone", std::move(all_azs));
  (*shape)["MultiAZ"] = used_azs.size() > 1;
}

void AddRecoveryWindows(const DbCluster& cluster, Json* shape) {
  const Json& json = cluster.json();
  const Json& window_s = cluster.config().at("settings").at("backtrack_window_s");
  shape->update({
      {"EarliestRestorableTime", TimestampIfSet(json.at("earliest_restorable_us"))},
      {"LatestRestorableTime", TimestampIfSet(json.at("latest_restorable_us"))},
      {"EarliestBacktrackTime", TimestampIfSet(json.at("earliest_backtrack_us"))},
      {"BacktrackWindow", window_s == 0 ? Json() : window_s},
  });
}

void AddWriteForwarding(const DbCluster& cluster, Json* shape) {
  const auto status = [](bool enabled) { return enabled ? "enabled" : "disabled"; };
  const bool global = cluster.config().value("global_write_forwarding", false);
  (*shape)["LocalWriteForwardingStatus"] =
      status(cluster.config().value("local_write_forwarding", false));
  (*shape)["GlobalWriteForwardingRequested"] = global;
  if (cluster.is_secondary()) (*shape)["GlobalWriteForwardingStatus"] = status(global);
}

Json CapacityRangeShape(const Json& range) {
  if (range.is_null()) return nullptr;
  return {{"MinCapacity", range.at("min_acu")},
          {"MaxCapacity", range.at("max_acu")},
          {"SecondsUntilAutoPause", range.at("min_acu") == 0 ? range.at("pause_after_s") : Json()}};
}

Json MasterUserSecretShape(const Json& arn) {
  if (arn.is_null()) return nullptr;
  return {{"SecretArn", arn}, {"SecretStatus", "active"}};
}

Json InstanceEndpointShape(const DbCluster& cluster, const Json& instance) {
  for (const Json& endpoint : cluster.endpoints())
    if (endpoint.at("type") == "instance" && endpoint.at("instance") == instance.at("id") &&
        endpoint.at("port") != 0)
      return {{"Address", endpoint.at("host")}, {"Port", endpoint.at("port")}};
  return nullptr;
}

std::string DefaultGroupOf(const DbCluster& cluster) {
  return control::DefaultParameterGroup(EngineVersionIn(cluster.json()));
}

Json InstanceParameterGroups(const DbCluster& cluster, const Json& instance) {
  const Json group{
      {"DBParameterGroupName", NonEmptyOr(instance.at("parameter_group"), DefaultGroupOf(cluster))},
      {"ParameterApplyStatus", ParameterApplyStatusOf(instance)}};
  return List("DBParameterGroup", Json::array({group}));
}

const char* EndpointStatusIn(const DbCluster& cluster) {
  if (cluster.is_being_created()) return "creating";
  if (cluster.state() == "stopped") return "inactive";
  return cluster.state() == "available" ? "available" : "deleting";
}

}  // namespace

Json ClusterShape(const Account& account, const DbCluster& cluster) {
  const Json &json = cluster.json(), &config = cluster.config();
  Json shape = SharedShapeMembers(cluster);
  shape.update({
      {"DBClusterArn", account.ArnOf("cluster", cluster.id())},
      {"DbClusterResourceId", ClusterResourceId(json)},
      {"Status", cluster.Status()},
      {"ClusterCreateTime", TimestampIfSet(json.at("created_us"))},
      {"CloneGroupId", NonEmptyOr(json.at("clone_group"))},
      {"EngineMode", config.value("engine_mode", kProvisionedMode)},
      {"DatabaseName", NonEmptyOr(config.at("database_name"))},
      {"DBClusterParameterGroup",
       NonEmptyOr(config.at("parameter_group"), DefaultGroupOf(cluster))},
      {"DBSubnetGroup", StoredParameters(config).SubnetGroup()},
      {"DeletionProtection", json.at("deletion_protection")},
      {"HttpEndpointEnabled", config.at("data_api")},
      {"EnabledCloudwatchLogsExports", config.at("cloudwatch").at("logs")},
      {"ServerlessV2ScalingConfiguration", CapacityRangeShape(config.at("serverless"))},
      {"MasterUserSecret", MasterUserSecretShape(MasterUserSecretArn(cluster))},
      {"TagList", TagList(config.at("tags"))},
  });
  AddStoredShapeMembers(StoredParameters(config), &shape);
  AddClusterEndpoints(cluster, &shape);
  AddClusterMembers(cluster, &shape);
  AddRecoveryWindows(cluster, &shape);
  AddWriteForwarding(cluster, &shape);
  return shape;
}

Json ClusterResult(const Account& account, const DbCluster& cluster, const char* status) {
  Json shape = ClusterShape(account, cluster);
  if (status != nullptr) shape["Status"] = status;
  return {{"DBCluster", std::move(shape)}};
}

Json InstanceShape(const Call& call, const DbCluster& cluster, const Json& instance) {
  const std::string id = instance.at("id");
  Json shape = SharedShapeMembers(cluster);
  shape.update({
      {"DBInstanceIdentifier", id},
      {"DBInstanceArn", call.account.ArnOf("db", id)},
      {"DbiResourceId", InstanceResourceId(cluster.json(), instance)},
      {"DBInstanceStatus", cluster.StatusOf(instance)},
      {"DBInstanceClass", cluster.ClassOf(instance)},
      {"InstanceCreateTime", TimestampIfSet(instance.at("created_us"))},
      {"Endpoint", InstanceEndpointShape(cluster, instance)},
      {"AvailabilityZone", instance.at("az")},
      {"MultiAZ", false},
      {"PromotionTier", instance.at("tier")},
      {"DBName", NonEmptyOr(cluster.config().at("database_name"))},
      {"DBParameterGroups", InstanceParameterGroups(cluster, instance)},
      {"DBSubnetGroup",
       DescribeSubnetGroup(call, StoredParameters(cluster.config()).SubnetGroup())},
      {"PubliclyAccessible", StoredParameters(instance).Flag("PubliclyAccessible")},
      {"PendingModifiedValues", Json::object()},
      {"LicenseModel", kLicenseModel},
      {"StorageType", kStorageType},
      {"DeletionProtection", false},
      {"TagList", TagList(instance.at("tags"))},
  });
  AddStoredShapeMembers(StoredParameters(instance), &shape);
  return shape;
}

Json EndpointShape(const Account& account, const DbCluster& cluster, const Json& endpoint) {
  const std::string type = endpoint.at("type"), name = endpoint.at("name");
  Json shape{{"DBClusterIdentifier", cluster.id()},
             {"Endpoint", cluster.NameInDescriptions(endpoint)},
             {"Status", EndpointStatusIn(cluster)},
             {"EndpointType", type == "cluster" ? "WRITER" : absl::AsciiStrToUpper(type)}};
  if (type != "custom") return shape;
  shape.update({
      {"DBClusterEndpointIdentifier", name},
      {"DBClusterEndpointArn", account.ArnOf("cluster-endpoint", name)},
      {"DBClusterEndpointResourceIdentifier", EndpointResourceId(cluster.json(), endpoint)},
      {"CustomEndpointType", absl::AsciiStrToUpper(endpoint.at("role").get<std::string>())},
      {"StaticMembers", endpoint.at("members")},
      {"ExcludedMembers", endpoint.at("exclude")},
  });
  return shape;
}

}  // namespace sixfold::rds
