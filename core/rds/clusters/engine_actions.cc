#include "core/rds/clusters/engine_actions.h"

#include "core/base/version.h"
#include "core/cluster/config/size_class.h"
#include "core/rds/action/engine.h"
#include "core/rds/clusters/fixed_parameters.h"
#include "core/rds/clusters/log_exports.h"
#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {
namespace {

/// Returns true unless the request asks for another value of the parameter.
bool RequestAllows(const Parameters& parameters, const char* name, const std::string& value) {
  return parameters.Text(name).value_or(value) == value;
}

bool RequestAllowsEngine(const Parameters& parameters) {
  return RequestAllows(parameters, "Engine", kEngine) &&
         IsEngineVersion(parameters.Text("EngineVersion").value_or(kEngineVersion));
}

Json EngineVersionShape() {
  return {
      {"Engine", kEngine},
      {"MajorEngineVersion", kMajorEngineVersion},
      {"EngineVersion", kEngineVersion},
      {"DBParameterGroupFamily", kParameterGroupFamily},
      {"DBEngineDescription", "Sixfold, compatible with Aurora MySQL"},
      {"DBEngineVersionDescription", fmt::format("Sixfold {}", kVersion)},
      {"Status", "available"},
      {"ValidUpgradeTarget", List("UpgradeTarget", nullptr)},
      {"SupportedEngineModes", Json::array({kProvisionedMode, kMultimasterMode})},
      {"SupportsGlobalDatabases", true},
      {"SupportsLocalWriteForwarding", true},
      {"SupportsLogExportsToCloudwatchLogs", true},
      {"ExportableLogTypes", Json(kExportableLogTypes)},
      {"SupportsParallelQuery", false},
      {"SupportsReadReplica", true},
      {"ServerlessV2FeaturesSupport", {{"MinCapacity", 0}, {"MaxCapacity", kMaxAcu}}},
  };
}

Json DescribeDbEngineVersions(const Call& call) {
  const Filters filters(call.parameters, {"db-parameter-group-family", "engine", "engine-mode",
                                          "engine-version", "status"});
  KeyedItems items;
  if (RequestAllowsEngine(call.parameters) &&
      RequestAllows(call.parameters, "DBParameterGroupFamily", kParameterGroupFamily) &&
      filters.Match("db-parameter-group-family", {kParameterGroupFamily}) &&
      filters.Match("engine", {kEngine}) &&
      filters.Match("engine-mode", {kProvisionedMode, kMultimasterMode}) &&
      filters.Match("engine-version", {kEngineVersion}) && filters.Match("status", {"available"}))
    items[kEngineVersion] = EngineVersionShape();
  return Paginate(call.parameters, items, "DBEngineVersions", "DBEngineVersion");
}

Json OrderableOptionShape(const ClusterConfig& owner, const std::string& size_class) {
  Json azs = Json::array();
  for (const AzConfig& az : owner.azs) azs.push_back({{"Name", az.name}});
  return {
      {"Engine", kEngine},
      {"EngineVersion", kEngineVersion},
      {"DBInstanceClass", size_class},
      {"LicenseModel", kLicenseModel},
      {"AvailabilityZones", List("AvailabilityZone", std::move(azs))},
      {"StorageType", kStorageType},
      {"Vpc", true},
      {"MultiAZCapable", false},
      {"ReadReplicaCapable", false},
      {"SupportedEngineModes", Json::array({kProvisionedMode, kMultimasterMode})},
      {"SupportedNetworkTypes", Json::array({kNetworkType})},
      {"SupportsClusters", true},
      {"SupportsEnhancedMonitoring", false},
      {"SupportsGlobalDatabases", true},
      {"SupportsHttpEndpoint", true},
      {"SupportsIAMDatabaseAuthentication", true},
      {"SupportsPerformanceInsights", true},
      {"SupportsStorageEncryption", true},
  };
}

Json DescribeOrderableDbInstanceOptions(const Call& call) {
  const Parameters& parameters = call.parameters;
  parameters.RequiredText("Engine");
  KeyedItems items;
  const auto add = [&](const std::string& size_class) {
    if (RequestAllows(parameters, "DBInstanceClass", size_class))
      items[size_class] = OrderableOptionShape(call.config.clusters.front(), size_class);
  };
  if (RequestAllowsEngine(parameters) && RequestAllows(parameters, "LicenseModel", kLicenseModel) &&
      parameters.Bool("Vpc").value_or(true)) {
    for (const SizeClass& size : SizeClasses()) add(size.name);
    add(std::string(kServerlessClass));
  }
  return Paginate(parameters, items, "OrderableDBInstanceOptions", "OrderableDBInstanceOption");
}

}  // namespace

void AddEngineActions(ActionTable& table) {
  table.Add(Service::kRds, {{"DescribeDBEngineVersions",
                             ApiRole::kViewer,
                             {"DBParameterGroupFamily", "DefaultOnly", "Engine", "EngineVersion",
                              "Filters", "IncludeAll", "ListSupportedCharacterSets",
                              "ListSupportedTimezones", "Marker", "MaxRecords"},
                             DescribeDbEngineVersions},
                            {"DescribeOrderableDBInstanceOptions",
                             ApiRole::kViewer,
                             {"DBInstanceClass", "Engine", "EngineVersion", "LicenseModel",
                              "Marker", "MaxRecords", "Vpc"},
                             DescribeOrderableDbInstanceOptions}});
}

}  // namespace sixfold::rds
