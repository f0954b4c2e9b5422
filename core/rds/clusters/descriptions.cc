#include "core/rds/clusters/descriptions.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_split.h>

#include <set>

#include "core/control/store/resources/parameter_group.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/action/engine.h"
#include "core/rds/action/tags.h"
#include "core/rds/clusters/availability_zones.h"
#include "core/rds/clusters/derived_settings.h"
#include "core/rds/clusters/fixed_parameters.h"
#include "core/rds/clusters/log_exports.h"
#include "core/rds/clusters/master_password.h"
#include "core/rds/clusters/pending_modifications.h"
#include "core/rds/clusters/role_actions.h"
#include "core/rds/clusters/stored_parameters.h"
#include "core/rds/groups/group_resources.h"

namespace sixfold::rds {
namespace {

// Backups are continuous, so the window has no effect.
constexpr char kDefaultBackupWindow[] = "00:00-00:30";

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
      {"DBClusterIdentifier", cluster.identifier()},
      {"Engine", FamilyIn(cluster.json()).engine->name},
      {"EngineVersion", DescribedEngineVersion(cluster.json())},
      {"EngineLifecycleSupport",
       stored.Text("EngineLifecycleSupport", "open-source-rds-extended-support-disabled")},
      {"MasterUsername", config.at("master_user")},
      {"IAMDatabaseAuthenticationEnabled", config.at("iam_authentication")},
      {"AllocatedStorage", 1},  // Aurora always reports 1, because a volume has no fixed size.
      {"StorageEncrypted", cluster.is_encrypted()},
      {"KmsKeyId", cluster.KmsKeyId()},
      {"NetworkType", kNetworkType},
      {"VpcSecurityGroups", stored.SecurityGroups()},
      {"BackupRetentionPeriod",
       cluster.has_backup() ? config.at("backup").at("retention_days") : Json(0)},
      {"PreferredBackupWindow", stored.Text("PreferredBackupWindow", kDefaultBackupWindow)},
      {"PreferredMaintenanceWindow", config.at("maintenance_window")},
      {"EnabledCloudwatchLogsExports", EnabledLogExports(cluster)},
      {"DomainMemberships", Json::array()},
      {"ActivityStreamStatus", "stopped"},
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
       insights ? Json(stored.Integer("PerformanceInsightsRetentionPeriod",
                                      kPerformanceInsightsRetentionDays))
                : Json()},
      {"PerformanceInsightsKMSKeyId", stored.Text("PerformanceInsightsKMSKeyId")},
      {"DatabaseInsightsMode", stored.Text("DatabaseInsightsMode", kDatabaseInsightsMode)},
      {"MonitoringInterval", stored.Integer("MonitoringInterval", 0)},
      {"MonitoringRoleArn", stored.Text("MonitoringRoleArn")},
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
  Json members = Json::array();
  std::set<std::string> used_azs;
  for (const Json& instance : cluster.instances()) {
    members.push_back({{"DBInstanceIdentifier", InstanceIdentifier(instance)},
                       {"IsClusterWriter", instance.at("role") == "writer"},
                       {"DBClusterParameterGroupStatus", ParameterApplyStatusOf(instance)},
                       {"PromotionTier", instance.at("tier")}});
    used_azs.insert(instance.at("az").get<std::string>());
  }
  (*shape)["DBClusterMembers"] = List("DBClusterMember", std::move(members));
  (*shape)["AvailabilityZones"] = List("AvailabilityZone", AvailabilityZones(cluster).names());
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
      return {
          {"Address", endpoint.at("host")}, {"HostedZoneId", ""}, {"Port", endpoint.at("port")}};
  return {{"Port", cluster.json().at("port")}};
}

/// Returns the default option group of an engine version, such as default:aurora-mysql-8-0.
Json DefaultOptionGroups(const std::string& engine, const std::string& version) {
  std::vector<std::string> parts = absl::StrSplit(version, '.');
  parts.resize(std::min<size_t>(parts.size(), 2));
  const Json group{{"OptionGroupName", fmt::format("default:{}-{}", engine, fmt::join(parts, "-"))},
                   {"Status", "in-sync"}};
  return List("OptionGroupMembership", Json::array({group}));
}

/// Adds the members that AWS returns for every instance, but that have one value in Sixfold.
void AddConstantInstanceMembers(Json* shape) {
  shape->update({
      {"OptionGroupMemberships",
       DefaultOptionGroups(shape->at("Engine"), shape->at("EngineVersion"))},
      {"CACertificateIdentifier", kCaIdentifier},
      {"CertificateDetails", {{"CAIdentifier", kCaIdentifier}}},
      {"DBSecurityGroups", Json::array()},
      {"ReadReplicaDBInstanceIdentifiers", Json::array()},
      {"AssociatedRoles", Json::array()},
      {"DbInstancePort", 0},
      {"StorageThroughput", 0},
      {"BackupTarget", "region"},
      {"CustomerOwnedIpEnabled", false},
      {"DedicatedLogVolume", false},
      {"DeletionProtection", false},
      {"MultiAZ", false},
      {"LicenseModel", kLicenseModel},
  });
}

Json MemberIdentifiers(const DbCluster& cluster, const Json& ids) {
  Json identifiers = Json::array();
  for (const Json& id : ids) identifiers.push_back(InstanceIdentifier(cluster.InstanceWithId(id)));
  return identifiers;
}

std::string DefaultGroupOf(const DbCluster& cluster) {
  return FamilyIn(cluster.json()).DefaultGroup();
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
  const Json pending = PendingModifiedValues(config);
  Json shape = SharedShapeMembers(cluster);
  shape.update({
      {"DBClusterArn", account.ArnOf("cluster", cluster.identifier())},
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
      {"StorageType", StoredParameters(config).Text("StorageType")},
      {"PendingModifiedValues", pending.empty() ? Json() : pending},
      {"AssociatedRoles", AssociatedRoles(cluster)},
      {"DBClusterOptionGroupMemberships", Json::array()},
      {"ReadReplicaIdentifiers", Json::array()},
      {"HostedZoneId", ""},  // Endpoints are IP addresses.
      {"CrossAccountClone", false},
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
  const std::string id = InstanceIdentifier(instance);
  Json shape = SharedShapeMembers(cluster);
  shape.update({
      {"DBInstanceIdentifier", id},
      {"DBInstanceArn", call.account.ArnOf("db", id)},
      {"DbiResourceId", InstanceResourceId(cluster.json(), instance)},
      {"DBInstanceStatus", cluster.StatusOf(instance)},
      {"DBInstanceClass", cluster.ClassOf(instance)},
      {"InstanceCreateTime", TimestampIfSet(instance.at("created_us"))},
      {"Endpoint", InstanceEndpointShape(cluster, instance)},
      {"AvailabilityZone", AvailabilityZones(cluster).NameOf(instance)},
      {"PreferredMaintenanceWindow", MaintenanceWindowOf(cluster, instance)},
      {"PromotionTier", instance.at("tier")},
      {"DBName", NonEmptyOr(cluster.config().at("database_name"))},
      {"DBParameterGroups", InstanceParameterGroups(cluster, instance)},
      {"DBSubnetGroup",
       DescribeSubnetGroup(call, StoredParameters(cluster.config()).SubnetGroup())},
      {"PubliclyAccessible", IsPubliclyAccessible(cluster, instance)},
      {"PendingModifiedValues", PendingModifiedValues(instance)},
      {"StorageType", StoredParameters(cluster.config()).Text("StorageType", kStorageType)},
      {"TagList", TagList(instance.at("tags"))},
  });
  AddStoredShapeMembers(StoredParameters(instance), &shape);
  AddConstantInstanceMembers(&shape);
  return shape;
}

Json EndpointShape(const Account& account, const DbCluster& cluster, const Json& endpoint) {
  const std::string type = endpoint.at("type"), name = endpoint.at("name");
  Json shape{{"DBClusterIdentifier", cluster.identifier()},
             {"Endpoint", cluster.NameInDescriptions(endpoint)},
             {"Status", EndpointStatusIn(cluster)},
             {"EndpointType", type == "cluster" ? "WRITER" : absl::AsciiStrToUpper(type)}};
  if (type != "custom") return shape;
  shape.update({
      {"DBClusterEndpointIdentifier", name},
      {"DBClusterEndpointArn", account.ArnOf("cluster-endpoint", name)},
      {"DBClusterEndpointResourceIdentifier", EndpointResourceId(cluster.json(), endpoint)},
      {"CustomEndpointType", absl::AsciiStrToUpper(endpoint.at("role").get<std::string>())},
      {"StaticMembers", MemberIdentifiers(cluster, endpoint.at("members"))},
      {"ExcludedMembers", MemberIdentifiers(cluster, endpoint.at("exclude"))},
  });
  return shape;
}

}  // namespace sixfold::rds
