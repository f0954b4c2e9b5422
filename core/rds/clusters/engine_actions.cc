#include "core/rds/clusters/engine_actions.h"

#include "core/base/version.h"
#include "core/cluster/config/feature_conflicts.h"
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

struct OfferedVersion {
  EngineFamily family;
  std::string name;  // The value of `EngineVersion`.

  const EngineTraits& engine() const { return *family.engine; }
  bool Has(Feature feature) const { return CheckEngineHas(engine(), feature).ok(); }
  Json Modes() const {
    Json modes = Json::array({kProvisionedMode});
    if (Has(Feature::kMultipleWriters)) modes.push_back(kMultimasterMode);
    return modes;
  }
};

/// Returns no family for an engine that is not installed.
std::vector<EngineFamily> FamiliesIfInstalled(const Call& call, const EngineTraits& engine) try {
  return AvailableFamilies(call, engine);
} catch (const AwsError& error) {
  if (error.code().name != kInvalidParameterValue.name) throw;
  return {};
}

/// Returns the versions that the request asks for. With `default_only`, a request that names
/// neither a version nor a family asks for the default version of each engine.
std::vector<OfferedVersion> RequestedVersions(const Call& call, bool default_only) {
  const Parameters& parameters = call.parameters;
  const auto given = parameters.Text("EngineVersion");
  default_only &= !given && !parameters.Has("DBParameterGroupFamily");
  std::vector<OfferedVersion> versions;
  for (const EngineTraits* const engine : kEngines) {
    if (!RequestAllows(parameters, "Engine", std::string(engine->name))) continue;
    const std::vector<EngineFamily> families = FamiliesIfInstalled(call, *engine);
    for (const EngineFamily& family : families)
      if ((!given || FamilyOfVersion(*engine, *given) == family) &&
          (!default_only ||
           family == (engine->has_major_versions() ? families.back() : EngineFamily())) &&
          RequestAllows(parameters, "DBParameterGroupFamily", family.Name()))
        versions.push_back({family, FullEngineVersion(family, given.value_or(""))});
  }
  return versions;
}

Json UpgradeTargetsOf(const EngineFamily& family) {
  Json targets = Json::array();
  const std::optional<EngineVersion> version = ParseEngineVersion(family.version);
  for (const EngineVersion target : kEngineVersions)
    if (version && target > *version)
      targets.push_back(
          {{"Engine", family.engine->name},
           {"EngineVersion", FullEngineVersion({family.engine, std::string(ToString(target))})},
           {"AutoUpgrade", false},
           {"IsMajorVersionUpgrade", true}});
  return List("UpgradeTarget", std::move(targets));
}

Json EngineVersionShape(const OfferedVersion& version) {
  const bool exports_logs = version.Has(Feature::kLogExports);
  Json shape{
      {"Engine", version.engine().name},
      {"MajorEngineVersion", version.family.version},
      {"EngineVersion", version.name},
      {"DBParameterGroupFamily", version.family.Name()},
      {"DBEngineDescription",
       fmt::format("Sixfold, compatible with Aurora {}", version.engine().title)},
      {"DBEngineVersionDescription", fmt::format("Sixfold {}", kVersion)},
      {"Status", "available"},
      {"ValidUpgradeTarget", UpgradeTargetsOf(version.family)},
      {"SupportedEngineModes", version.Modes()},
      {"SupportsGlobalDatabases", version.Has(Feature::kGlobalMember)},
      {"SupportsLocalWriteForwarding", version.Has(Feature::kWriteForwarding)},
      {"SupportsLogExportsToCloudwatchLogs", exports_logs},
      {"ExportableLogTypes", exports_logs ? Json(kExportableLogTypes) : Json::array()},
      {"SupportsParallelQuery", false},
      {"SupportsCertificateRotationWithoutRestart", true},
      {"SupportedCACertificateIdentifiers", Json::array({kCaIdentifier})},
      {"SupportsReadReplica", version.Has(Feature::kGlobalMember)},
  };
  if (version.Has(Feature::kServerless))
    shape["ServerlessV2FeaturesSupport"] = {{"MinCapacity", 0}, {"MaxCapacity", kMaxAcu}};
  return shape;
}

Json DescribeDbEngineVersions(const Call& call) {
  const Filters filters(call.parameters, {"db-parameter-group-family", "engine", "engine-mode",
                                          "engine-version", "status"});
  KeyedItems items;
  const bool default_only = call.parameters.Bool("DefaultOnly").value_or(false);
  for (const OfferedVersion& version : RequestedVersions(call, default_only))
    if (filters.Match("db-parameter-group-family", {version.family.Name()}) &&
        filters.Match("engine", {version.engine().name}) &&
        (version.Has(Feature::kMultipleWriters)
             ? filters.Match("engine-mode", {kProvisionedMode, kMultimasterMode})
             : filters.Match("engine-mode", {kProvisionedMode})) &&
        filters.Match("engine-version", {version.name}) && filters.Match("status", {"available"}))
      items[version.family.Name()] = EngineVersionShape(version);
  return Paginate(call.parameters, items, "DBEngineVersions", "DBEngineVersion");
}

Json OrderableOptionShape(const ClusterConfig& owner, const std::string& size_class,
                          const OfferedVersion& version) {
  Json azs = Json::array();
  for (const AzConfig& az : owner.azs) azs.push_back({{"Name", az.name}});
  return {
      {"Engine", version.engine().name},
      {"EngineVersion", version.name},
      {"DBInstanceClass", size_class},
      {"LicenseModel", kLicenseModel},
      {"AvailabilityZones", List("AvailabilityZone", std::move(azs))},
      {"StorageType", kStorageType},
      {"Vpc", true},
      {"MultiAZCapable", false},
      {"ReadReplicaCapable", false},
      {"SupportedEngineModes", version.Modes()},
      {"SupportedNetworkTypes", Json::array({kNetworkType})},
      {"SupportsClusters", true},
      {"SupportsEnhancedMonitoring", true},
      {"SupportsGlobalDatabases", version.Has(Feature::kGlobalMember)},
      {"SupportsHttpEndpoint", version.Has(Feature::kDataApi)},
      {"SupportsIAMDatabaseAuthentication", version.Has(Feature::kIamAuthentication)},
      {"SupportsPerformanceInsights", version.Has(Feature::kPerformanceInsights)},
      {"SupportsStorageEncryption", true},
  };
}

Json DescribeOrderableDbInstanceOptions(const Call& call) {
  const Parameters& parameters = call.parameters;
  parameters.RequiredText("Engine");
  const std::vector<OfferedVersion> versions = RequestedVersions(call, /*default_only=*/false);
  KeyedItems items;
  const auto add = [&](const std::string& size_class) {
    if (!RequestAllows(parameters, "DBInstanceClass", size_class)) return;
    for (const OfferedVersion& version : versions)
      if (size_class != kServerlessClass || version.Has(Feature::kServerless))
        items[size_class + " " + version.name] =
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
