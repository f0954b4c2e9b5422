#include "core/rds/clusters/log_exports.h"

#include <absl/strings/str_join.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "core/base/log.h"
#include "core/cluster/config/feature_conflicts.h"
#include "core/rds/clusters/stored_parameters.h"

namespace sixfold::rds {
namespace {

constexpr char kLogExportsAnnotation[] = "EnableCloudwatchLogsExports";

std::set<std::string> CheckedLogTypes(const Parameters& parameters, std::string_view name,
                                      const EngineTraits& engine) {
  const std::vector<std::string> types = parameters.TextList(name);
  if (const Status has = CheckEngineHas(engine, Feature::kLogExports); !has.ok() && !types.empty())
    throw AwsError(kInvalidParameterCombination, "{}: {}", name, MessageOf(has));
  for (const std::string& type : types)
    if (std::count(std::begin(kExportableLogTypes), std::end(kExportableLogTypes), type) == 0)
      throw AwsError(kInvalidParameterCombination,
                     "The log type {} in {} cannot be exported. The log types are {}.", type, name,
                     fmt::join(kExportableLogTypes, ", "));
  return {types.begin(), types.end()};
}

void SetLogExports(const DbCluster& cluster, const std::set<std::string>& types, Json* patch) {
  if (cluster.can_publish_logs() || types.empty()) {
    (*patch)["cloudwatch"]["logs"] = types;
    (*patch)["annotations"][kLogExportsAnnotation] = nullptr;
    return;
  }
  (*patch)["annotations"][kLogExportsAnnotation] = absl::StrJoin(types, ",");
  log::Warning(
      "a request exports logs, but cluster {} has no endpoint for CloudWatch Logs, so they stay on "
      "its hosts. Add the section aws, and enable the exports again",
      cluster.id());
}

}  // namespace

std::set<std::string> EnabledLogExports(const DbCluster& cluster) {
  auto types = cluster.config().at("cloudwatch").at("logs").get<std::set<std::string>>();
  for (std::string& type : StoredParameters(cluster.config()).TextList(kLogExportsAnnotation))
    types.insert(std::move(type));
  return types;
}

void ParseLogExports(const Parameters& parameters, const DbCluster& cluster,
                     const EngineTraits& engine, Json* patch) {
  if (const auto types = CheckedLogTypes(parameters, "EnableCloudwatchLogsExports", engine);
      !types.empty())
    SetLogExports(cluster, types, patch);
  const auto change = parameters.Structure("CloudwatchLogsExportConfiguration");
  if (!change) return;
  change->CheckSupported({"EnableLogTypes", "DisableLogTypes"});
  const std::set<std::string> enabled = CheckedLogTypes(*change, "EnableLogTypes", engine);
  std::set<std::string> types = EnabledLogExports(cluster);
  types.insert(enabled.begin(), enabled.end());
  for (const std::string& type : CheckedLogTypes(*change, "DisableLogTypes", engine)) {
    if (enabled.contains(type))
      throw AwsError(kInvalidParameterCombination,
                     "The log type {} cannot be both enabled and disabled.", type);
    types.erase(type);
  }
  SetLogExports(cluster, types, patch);
}

}  // namespace sixfold::rds
