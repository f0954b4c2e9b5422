#include "core/control/store/resources/parameter_group.h"

namespace sixfold::control {

std::string DefaultParameterGroup(EngineVersion version) {
  return fmt::format("default.aurora-mysql{}", ToString(version));
}

std::optional<EngineVersion> VersionOfDefaultGroup(std::string_view name) {
  for (const EngineVersion version : kEngineVersions)
    if (name == DefaultParameterGroup(version)) return version;
  return std::nullopt;
}

std::string_view ParameterGroupId::TypeName() const {
  return type == ParameterGroupType::kCluster ? "cluster" : "instance";
}

std::string ParameterGroupId::Kind() const { return fmt::format("{} parameter group", TypeName()); }

StatusOr<ParameterGroup> FindParameterGroup(const ResourceStore& store,
                                            const ParameterGroupId& id) {
  if (const auto version = VersionOfDefaultGroup(id.name))
    return ParameterGroup{.description = "Default " + id.Kind(),
                          .engine_version = std::string(ToString(*version))};
  if (!store.known()) return Unavailable("the parameter groups have not been read yet; try again");
  const std::string* const record = store.Find(id.Kind(), id.name);
  if (record == nullptr)
    return NotFound("{} does not exist; see `sixfoldctl parameter-group list`", id.Label());
  return ParseStruct<ParameterGroup>(*record, "the record of " + id.Label());
}

Status CheckParameterGroupsExist(const ResourceStore& store, const ClusterConfig& wanted,
                                 const ClusterConfig& before) {
  const auto check = [&store](const ParameterGroupId& id, const std::string& previous) {
    if (id.name.empty() || id.name == previous) return OkStatus();
    return FindParameterGroup(store, id).status();
  };
  RETURN_IF_ERROR(
      check({ParameterGroupType::kCluster, wanted.parameter_group}, before.parameter_group));
  for (const InstanceConfig& instance : wanted.instances) {
    const InstanceConfig* const previous = before.FindInstance(instance.id);
    RETURN_IF_ERROR(check({ParameterGroupType::kInstance, instance.parameter_group},
                          previous == nullptr ? "" : previous->parameter_group));
  }
  return OkStatus();
}

}  // namespace sixfold::control
