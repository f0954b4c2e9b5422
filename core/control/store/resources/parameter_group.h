// A parameter group is a named set of system variables that clusters or instances can follow. The
// two types have separate names. Each type has a default group for each engine version, which sets
// nothing, cannot be changed and has no record. The other groups are records of the ResourceStore.
#pragma once

#include <string>
#include <string_view>

#include "core/base/versions/engine_version.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/store/resources/resource_store.h"

namespace sixfold::control {

/// Identifies an engine and one of its major versions, as a family of parameter groups does in RDS.
struct EngineFamily {
  const EngineTraits* engine = &kDefaultEngine;
  std::string version{ToString(kDefaultEngineVersion)};

  /// Returns the family with a name such as "aurora-mysql8.4", if there is one.
  static std::optional<EngineFamily> Parse(std::string_view name);
  /// Returns the family whose default group has this name, if there is one.
  static std::optional<EngineFamily> OfDefaultGroup(std::string_view name);

  std::string Name() const { return std::string(engine->name) + version; }
  std::string DefaultGroup() const { return "default." + Name(); }
  bool operator==(const EngineFamily&) const = default;
};

enum class ParameterGroupType { kCluster, kInstance };

struct ParameterGroupId {
  ParameterGroupType type = ParameterGroupType::kCluster;
  std::string name;

  /// Returns "cluster" or "instance".
  std::string_view TypeName() const;
  /// Returns the kind of the group's record, such as "cluster parameter group".
  std::string Kind() const;
  /// Returns the kind and the name, for messages.
  std::string Label() const { return Kind() + " " + name; }

  auto operator<=>(const ParameterGroupId&) const = default;
};

struct ParameterGroup {
  std::string description;
  TextMap parameters;
  /// The `ApplyMethod` with which the RDS API has set each parameter. It is only stored.
  TextMap apply_methods;
  TextMap tags;
  /// The group's family. A cluster of that engine can use the group, whatever its version.
  std::string engine{kDefaultEngine.name};
  std::string engine_version{ToString(kOriginalEngineVersion)};

  EngineFamily Family() const {
    return EngineFamily::Parse(engine + engine_version).value_or(EngineFamily());
  }
};
JSON_STRUCT(ParameterGroup) {
  JSON_REQUIRED(description, parameters, apply_methods, tags);
  JSON_LENIENT(engine, engine_version);
}

/// Returns a group as the store last read it. Returns NotFound if there is none, and Unavailable if
/// the store has not been read yet.
StatusOr<ParameterGroup> FindParameterGroup(const ResourceStore& store, const ParameterGroupId& id);

/// Returns the error of FindParameterGroup() for the first group that `wanted` or one of its
/// instances follows and that does not exist, and InvalidArgument for one of another engine. It
/// skips what is unchanged from `before`.
Status CheckParameterGroupsExist(const ResourceStore& store, const ClusterConfig& wanted,
                                 const ClusterConfig& before = {});

}  // namespace sixfold::control
