#include "core/control/store/resources/parameter_group.h"

#include <absl/strings/numbers.h>

namespace sixfold::control {

namespace {

bool IsVersionOf(const EngineTraits& engine, const std::string& text) {
  if (!engine.has_major_versions()) return ParseEngineVersion(text).has_value();
  uint32_t major = 0;
  return absl::SimpleAtoi(text, &major) && std::to_string(major) == text &&
         major >= engine.oldest_major_version;
}

}  // namespace

std::optional<EngineFamily> EngineFamily::Parse(std::string_view name) {
  for (const EngineTraits* const engine : kEngines) {
    if (!name.starts_with(engine->name)) continue;
    const std::string version(name.substr(engine->name.size()));
    if (IsVersionOf(*engine, version)) return EngineFamily{engine, version};
  }
  return std::nullopt;
}

std::optional<EngineFamily> EngineFamily::OfDefaultGroup(std::string_view name) {
  constexpr std::string_view kPrefix = "default.";
  return name.starts_with(kPrefix) ? Parse(name.substr(kPrefix.size())) : std::nullopt;
}

std::string_view ParameterGroupId::TypeName() const {
  return type == ParameterGroupType::kCluster ? "cluster" : "instance";
}

std::string ParameterGroupId::Kind() const { return fmt::format("{} parameter group", TypeName()); }

StatusOr<ParameterGroup> FindParameterGroup(const ResourceStore& store,
                                            const ParameterGroupId& id) {
  if (const auto family = EngineFamily::OfDefaultGroup(id.name))
    return ParameterGroup{.description = "Default " + id.Kind(),
                          .engine = std::string(family->engine->name),
                          .engine_version = family->version};
  if (!store.known()) return Unavailable("the parameter groups have not been read yet; try again");
  const std::string* const record = store.Find(id.Kind(), id.name);
  if (record == nullptr)
    return NotFound("{} does not exist; see `sixfoldctl parameter-group list`", id.Label());
  return ParseStruct<ParameterGroup>(*record, "the record of " + id.Label());
}

Status CheckParameterGroupsExist(const ResourceStore& store, const ClusterConfig& wanted,
                                 const ClusterConfig& before) {
  const auto check = [&](const ParameterGroupId& id, const std::string& previous) {
    if (id.name.empty() || id.name == previous) return OkStatus();
    ASSIGN_OR_RETURN(const ParameterGroup group, FindParameterGroup(store, id));
    if (group.engine == wanted.engine->name) return OkStatus();
    return InvalidArgument(
        "{} is for {}, but the cluster runs {}; use a group that was created for it", id.Label(),
        group.engine, wanted.engine->name);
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
