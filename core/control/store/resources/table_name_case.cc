#include "core/control/store/resources/table_name_case.h"

#include <fmt/ranges.h>

namespace sixfold::control {
namespace {

Status LowerCaseOfInstanceError() {
  return InvalidArgument(
      "parameter {} cannot be set for one instance; set it for the cluster when you create it",
      kLowerCaseParameter);
}

}  // namespace

std::optional<std::string> LowerCaseValueIn(const TextMap& parameters) {
  const auto found = parameters.find(kLowerCaseParameter);
  return found == parameters.end() ? std::nullopt : std::optional(found->second);
}

std::optional<std::string> ConfiguredLowerCase(const ResourceStore& store,
                                               const ClusterConfig& cluster) {
  std::optional<std::string> own = LowerCaseValueIn(cluster.parameters);
  if (own || cluster.parameter_group.empty()) return own;
  const auto group =
      FindParameterGroup(store, {ParameterGroupType::kCluster, cluster.parameter_group});
  return group.ok() ? LowerCaseValueIn(group->parameters) : std::nullopt;
}

Status CheckLowerCaseParameter(const ClusterConfig& cluster) {
  for (const InstanceConfig& instance : cluster.instances)
    if (LowerCaseValueIn(instance.parameters)) return LowerCaseOfInstanceError();
  const std::string value = LowerCaseValueIn(cluster.parameters).value_or("0");
  if (value == "0" || value == "1") return OkStatus();
  return InvalidArgument("parameter {}: expected 0 or 1, found \"{}\"", kLowerCaseParameter, value);
}

Status CheckLowerCaseIsKept(const ResourceStore& store, const ClusterConfig& before,
                            const ClusterConfig& after) {
  const std::string wanted = ConfiguredLowerCase(store, after).value_or("0");
  if (ConfiguredLowerCase(store, before).value_or("0") == wanted) return OkStatus();
  return InvalidArgument(
      "parameter {0} cannot be changed after a cluster has been created. Create a new cluster with "
      "{0}={1}, and load a dump into it. If the data of cluster {2} already has that value, repeat "
      "the change while one of its instances is running",
      kLowerCaseParameter, wanted, after.id);
}

Status CheckLowerCaseInGroup(const ParameterGroupId& id, const TextMap& before,
                             const TextMap& after, const std::vector<std::string>& users) {
  const std::optional<std::string> wanted = LowerCaseValueIn(after);
  if (wanted && id.type == ParameterGroupType::kInstance) return LowerCaseOfInstanceError();
  if (users.empty() || LowerCaseValueIn(before).value_or("0") == wanted.value_or("0"))
    return OkStatus();
  return InvalidArgument(
      "parameter {} cannot be changed after a cluster has been created, and {} is in use by {}. "
      "Set it in another group, and create a new cluster with that group",
      kLowerCaseParameter, id.Label(), fmt::join(users, ", "));
}

}  // namespace sixfold::control
