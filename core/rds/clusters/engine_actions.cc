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

/// Returns the full names of the versions that the request asks for. With `default_only`, a request
/// that names neither a version nor a family asks for the default version.
std::vector<std::string> RequestedVersions(const Parameters& parameters, bool default_only) {
  if (!RequestAllows(parameters, "Engine", kEngine)) return {};
  const auto given = parameters.Text("EngineVersion");
  default_only &= !given && !parameters.Has("DBParameterGroupFamily");
  std::vector<std::string> names;
  for (const EngineVersion version : kEngineVersions)
    if ((!given || MajorVersionOf(*given) == version) &&
        (!default_only || version == kDefaultEngineVersion) &&
        RequestAllows(parameters, "DBParameterGroupFamily", ParameterGroupFamily(version)))
      names.push_back(FullEngineVersion(version, given.value_or("")));
  return names;
}

Json UpgradeTargetsOf(EngineVersion version) {
  Json targets = Json::array();
  for (const EngineVersion target : kEngineVersions)
    if (target > version)
      targets.push_back({{"Engine", kEngine},
                         {"EngineVersion", FullEngineVersion(target)},
                         {"AutoUpgrade", false},
                         {"IsMajorVersionUpgrade", true}});
  return List("UpgradeTarget", std::move(targets));
}

Json EngineVersionShape(const std::string& name) {
  const EngineVersion version = *MajorVersionOf(name);
  return {
      {"Engine", kEngine},
      {"MajorEngineVersion", ToString(version)},
      {"EngineVersion", name},
      {"DBParameterGroupFamily", ParameterGroupFamily(version)},
      {"DBEngineDescription", "Sixfold, compatible with Aurora MySQL"},
      {"DBEngineVersionDescription", fmt::format("Sixfold {}", kVersion)},
      {"Status", "available"},
      {"ValidUpgradeTarget", UpgradeTargetsOf(version)},
      {"SupportedEngineModes", Json::array({kProvisionedMode, kMultimasterMode})},
      {"SupportsGlobalDatabases", true},
      {"SupportsLocalWriteForwarding", true},
      {"SupportsLogExportsToCloudwatchLogs", true},
      {"ExportableLogTypes", Json(kExportableLogTypes)},
      {"SupportsParallelQuery", false},
      {"SupportsCertificateRotationWithoutRestart", true},
      {"SupportedCACertificateIdentifiers", Json::array({kCaIdentifier})},
      {"SupportsReadReplica", true},
      {"ServerlessV2FeaturesSupport", {{"MinCapacity", 0}, {"MaxCapacity", kMaxAcu}}},
  };
}

Json DescribeDbEngineVersions(const Call& call) {
  const Filters filters(call.parameters, {"db-parameter-group-family", "engine", "engine-mode",
                                          "engine-version", "status"});
  KeyedItems items;
  const bool default_only = call.parameters.Bool("DefaultOnly").value_or(false);
  for (const std::string& name : RequestedVersions(call.parameters, default_only))
    if (filters.Match("db-parameter-group-family", {ParameterGroupFamily(*MajorVersionOf(name))}) &&
        filters.Match("engine", {kEngine}) &&
        filters.Match("engine-mode", {kProvisionedMode, kMultimasterMode}) &&
        filters.Match("engine-version", {name}) && filters.Match("status", {"available"}))
      items[name] = EngineVersionShape(name);
  return Paginate(call.parameters, items, "DBEngineVersions", "DBEngineVersion");
}

Json OrderableOptionShape(const ClusterConfig& owner, const std::string& size_class,
                          const std::string& version) {
  Json azs = Json::array();
  for (const AzConfig& az : owner.azs) azs.push_back({{"Name", az.name}});
  return {
      {"Engine", kEngine},
      {"EngineVersion", version},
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
      {"SupportsEnhancedMonitoring", true},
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
    if (!RequestAllows(parameters, "DBInstanceClass", size_class)) return;
    for (const std::string& version : RequestedVersions(parameters, /*default_only=*/false))
      items[size_class + " " + version] =
          OrderableOptionShape(call.config.clusters.front(), size_class, version);
  };
  if (RequestAllows(parameters, "LicenseModel", kLicenseModel) &&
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
