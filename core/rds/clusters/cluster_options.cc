#include "core/rds/clusters/cluster_options.h"

#include <absl/strings/match.h>

#include "core/cluster/config/maintenance_window.h"
#include "core/control/store/resources/parameter_group.h"
#include "core/rds/action/engine.h"
#include "core/rds/clusters/encryption_options.h"
#include "core/rds/clusters/fixed_parameters.h"
#include "core/rds/clusters/log_exports.h"
#include "core/rds/clusters/stored_parameters.h"
#include "core/rds/groups/parameter_group_type.h"

namespace sixfold::rds {
namespace {

constexpr ErrorCode kClusterParameterGroupNotFound{"DBClusterParameterGroupNotFound", 404};

// The limits are those of Aurora.
constexpr int64_t kMinClusterPort = 1150;
constexpr int64_t kMaxBackupRetentionDays = 35;
constexpr int64_t kMaxBacktrackWindowSeconds = 259'200;
constexpr int64_t kMaxSecondsUntilAutoPause = 86'400;

/// Returns the keys of `serverless` that the request sets. sixfoldd validates the resulting range.
Json ParseCapacityRange(const Parameters& range) {
  range.CheckSupported({"MinCapacity", "MaxCapacity", "SecondsUntilAutoPause"});
  Json keys = Json::object();
  for (const auto& [name, key] :
       {std::pair("MinCapacity", "min_acu"), std::pair("MaxCapacity", "max_acu")})
    if (const auto capacity = range.Double(name)) keys[key] = *capacity;
  if (const auto seconds = range.Integer("SecondsUntilAutoPause", 1, kMaxSecondsUntilAutoPause))
    keys["pause_after_s"] = *seconds;
  return keys;
}

void ParseRecoveryOptions(const Parameters& parameters, const DbCluster& cluster, Json* config) {
  if (const auto days = parameters.Integer("BackupRetentionPeriod", 1, kMaxBackupRetentionDays)) {
    if (!cluster.has_backup())
      throw AwsError(kInvalidParameterCombination,
                     "BackupRetentionPeriod cannot be set, because backups are disabled in the "
                     "configuration of cluster {}.",
                     cluster.id());
    (*config)["backup"]["retention_days"] = *days;
  }
  if (const auto seconds = parameters.Integer("BacktrackWindow", 0, kMaxBacktrackWindowSeconds))
    (*config)["settings"]["backtrack_window_s"] = *seconds;
}

std::string CheckedEngineMode(const std::string& mode) {
  for (const char* known : {kProvisionedMode, kMultimasterMode})
    if (absl::EqualsIgnoreCase(mode, known)) return known;
  throw AwsError(kInvalidParameterValue,
                 "The parameter EngineMode must be {} or {}. Serverless instances can belong to "
                 "either kind of cluster.",
                 kProvisionedMode, kMultimasterMode);
}

}  // namespace

std::string CheckedMaintenanceWindow(const std::string& text) {
  const auto window = ParseMaintenanceWindow(text);
  if (!window)
    throw AwsError(kInvalidParameterValue,
                   "The parameter PreferredMaintenanceWindow must be a weekly range of at least 30 "
                   "minutes, such as sun:03:00-sun:04:00.");
  return window->ToString();
}

std::vector<std::string_view> ClusterOptionsAnd(std::vector<std::string_view> others) {
  others.insert(others.end(), {"AutoMinorVersionUpgrade",
                               "BacktrackWindow",
                               "BackupRetentionPeriod",
                               "CACertificateIdentifier",
                               "CopyTagsToSnapshot",
                               "DBClusterIdentifier",
                               "DBClusterParameterGroupName",
                               "DatabaseInsightsMode",
                               "DeletionProtection",
                               "EnableGlobalWriteForwarding",
                               "EnableHttpEndpoint",
                               "EnableIAMDatabaseAuthentication",
                               "EnableLimitlessDatabase",
                               "EnableLocalWriteForwarding",
                               "EnablePerformanceInsights",
                               "EngineLifecycleSupport",
                               "EngineMode",
                               "EngineVersion",
                               "MonitoringInterval",
                               "MonitoringRoleArn",
                               "NetworkType",
                               "PerformanceInsightsKMSKeyId",
                               "PerformanceInsightsRetentionPeriod",
                               "Port",
                               "PreferredBackupWindow",
                               "PreferredMaintenanceWindow",
                               "ServerlessV2ScalingConfiguration",
                               "StorageType",
                               "VpcSecurityGroupIds"});
  return others;
}

Json ParseClusterOptions(const Call& call, const DbCluster& cluster) {
  const Parameters& parameters = call.parameters;
  CheckFixedParameters(parameters);
  CheckInsightsKey(parameters, cluster);
  Json config = Json::object();
  if (Json stored = ParseStoredParameters(parameters); !stored.empty())
    config["annotations"] = std::move(stored);
  const EngineTraits& engine = RequestedEngine(parameters, *FamilyIn(cluster.json()).engine);
  ParseEngineVersionOption(parameters, engine, &config);
  ParseRecoveryOptions(parameters, cluster, &config);
  ParseLogExports(parameters, cluster, engine, &config);
  if (const auto port = parameters.Integer("Port", kMinClusterPort, UINT16_MAX))
    config["port"] = *port;
  if (const auto enabled = parameters.Bool("EnableIAMDatabaseAuthentication"))
    config["iam_authentication"] = *enabled;
  if (const auto enabled = parameters.Bool("EnableHttpEndpoint")) config["data_api"] = *enabled;
  if (const auto enabled = parameters.Bool("EnableLocalWriteForwarding"))
    config["local_write_forwarding"] = *enabled;
  if (const auto enabled = parameters.Bool("EnableGlobalWriteForwarding"))
    config["global_write_forwarding"] = *enabled;
  if (const auto mode = parameters.Text("EngineMode"))
    config["engine_mode"] = CheckedEngineMode(*mode);
  if (const auto window = parameters.Text("PreferredMaintenanceWindow"))
    config["maintenance_window"] = CheckedMaintenanceWindow(*window);
  if (const auto range = parameters.Structure("ServerlessV2ScalingConfiguration"))
    config["serverless"] = ParseCapacityRange(*range);
  if (const auto group = parameters.Text("DBClusterParameterGroupName"))
    config["parameter_group"] = ParameterGroupValue(call, GroupType::kClusterParameters, *group);
  return config;
}

Json ParameterGroupValue(const Call& call, GroupType type, const std::string& name) {
  try {
    const std::string group = RequireGroup(call, type, name);
    return EngineFamily::OfDefaultGroup(group) ? Json() : Json(group);
  } catch (const AwsError& error) {
    // The actions on clusters have another error code for this than the actions on groups.
    if (type == GroupType::kClusterParameters && error.code().name == kParameterGroupNotFound.name)
      throw AwsError(kClusterParameterGroupNotFound, "DBClusterParameterGroup {} not found.", name);
    throw;
  }
}

}  // namespace sixfold::rds
