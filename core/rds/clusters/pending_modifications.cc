#include "core/rds/clusters/pending_modifications.h"

#include <absl/strings/ascii.h>

#include "core/control/store/spec/identifier_annotations.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/action/engine.h"
#include "core/rds/clusters/stored_parameters.h"

namespace sixfold::rds {
namespace {

struct PendingMember {
  const char* parameter;
  const char* member;
  bool is_flag = false;
};
constexpr PendingMember kPendingMembers[] = {
    {"DBInstanceClass", "DBInstanceClass"},
    {"EnableIAMDatabaseAuthentication", "IAMDatabaseAuthenticationEnabled", true},
    {"EngineVersion", "EngineVersion"},
    {"NewDBClusterIdentifier", "DBClusterIdentifier"},
    {"NewDBInstanceIdentifier", "DBInstanceIdentifier"},
};

std::string PendingAnnotation(const char* parameter) {
  return std::string(control::kPendingAnnotationPrefix) + parameter;
}

}  // namespace

Modification Modification::OfCluster(const Parameters& request, const DbCluster& cluster) {
  const Json& config = cluster.config();
  const bool uses_iam = config.at("iam_authentication");
  std::vector<Deferrable> deferrable{
      {"EnableIAMDatabaseAuthentication", uses_iam ? "true" : "false"},
      {"NewDBClusterIdentifier", cluster.identifier()}};
  // Another minor version changes nothing but the description, so it need not wait.
  const std::string version = DescribedEngineVersion(cluster.json());
  const EngineFamily family = FamilyIn(cluster.json());
  if (RequestedFamily(request, *family.engine) != family ||
      request.Text("EngineVersion") == version)
    deferrable.push_back({"EngineVersion", version});
  return Modification(request, config, !config.at("maintenance_window").is_null(), deferrable);
}

Modification Modification::OfInstance(const Parameters& request, const DbCluster& cluster,
                                      const Json& instance) {
  return Modification(request, instance, !MaintenanceWindowOf(cluster, instance).is_null(),
                      {{"DBInstanceClass", cluster.ClassOf(instance)},
                       {"NewDBInstanceIdentifier", InstanceIdentifier(instance)}});
}

Modification::Modification(const Parameters& request, const Json& resource, bool has_window,
                           const std::vector<Deferrable>& deferrable) {
  const bool applies_now = request.Bool("ApplyImmediately").value_or(false);
  Json immediate = request.json();
  for (const auto& [name, current] : deferrable) {
    const std::string annotation = PendingAnnotation(name);
    const std::string pending = resource.at("annotations").value(annotation, "");
    const std::string wanted = absl::AsciiStrToLower(request.Text(name).value_or(pending));
    immediate.erase(name);
    if (wanted.empty() || request.Text(kOnlyPendingParameter).value_or(name) != name) continue;
    if (applies_now || wanted == current) {
      if (wanted != current) immediate[name] = wanted;
      if (!request.Has(name))
        notes_ += fmt::format(
            "\nThe request also applies the pending change of {0} to {1}. To cancel it, specify "
            "{2} as {0}.",
            name, wanted, current);
      if (!pending.empty()) annotations_[annotation] = nullptr;
    } else if (wanted != pending) {
      if (!has_window && !request.Has("PreferredMaintenanceWindow"))
        throw AwsError(kInvalidParameterCombination,
                       "{} would wait for the maintenance window, but the cluster has none. "
                       "Specify ApplyImmediately or PreferredMaintenanceWindow.",
                       name);
      annotations_[annotation] = wanted;
    }
  }
  immediate_ = Parameters(std::move(immediate));
}

void Modification::AddPendingValues(Json* keys) const {
  for (const auto& [name, value] : annotations_.items()) (*keys)["annotations"][name] = value;
}

AwsError Modification::Explain(const AwsError& error) const {
  return AwsError(error.code(), "{}{}", error.what(), notes_);
}

std::vector<std::string> PendingParameters(const Json& resource) {
  std::vector<std::string> names;
  for (const PendingMember& each : kPendingMembers)
    if (resource.at("annotations").contains(PendingAnnotation(each.parameter)))
      names.push_back(each.parameter);
  return names;
}

Json PendingModifiedValues(const Json& resource) {
  Json values = Json::object();
  for (const auto& [parameter, member, is_flag] : kPendingMembers) {
    const std::string value = resource.at("annotations").value(PendingAnnotation(parameter), "");
    if (!value.empty()) values[member] = is_flag ? Json(value == "true") : Json(value);
  }
  return values;
}

Json MaintenanceWindowOf(const DbCluster& cluster, const Json& instance) {
  return StoredParameters(instance).Text("PreferredMaintenanceWindow",
                                         cluster.config().at("maintenance_window"));
}

}  // namespace sixfold::rds
