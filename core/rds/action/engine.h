// Names the engines and their versions in the terms of Amazon RDS.
//
// A cluster has only a major version. The API accepts any minor version of Aurora, keeps it in the
// annotation `EngineVersion`, and returns it, so that infrastructure code finds what it has asked
// for.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/control/store/resources/parameter_group.h"
#include "core/rds/action/action.h"

namespace sixfold::rds {

using control::EngineFamily;

inline constexpr char kEngineVersionAnnotation[] = "EngineVersion";

/// Returns the family that a text such as "8.0.mysql_aurora.3.08.0" or "15.4" belongs to, if any.
std::optional<EngineFamily> FamilyOfVersion(const EngineTraits& engine, std::string_view text);
/// Returns the family in a native description of a cluster, snapshot or group. Its version is empty
/// if that is not known yet.
EngineFamily FamilyIn(const Json& description);
/// Returns `given` if it is a minor version of `family`, and otherwise the default version's name.
std::string FullEngineVersion(const EngineFamily& family, const Json& given = nullptr);
/// Returns the `EngineVersion` for the native description of a cluster or snapshot.
std::string DescribedEngineVersion(const Json& description);
/// Returns the families with which a cluster can be created, the oldest first. Throws if the engine
/// is not installed.
std::vector<EngineFamily> AvailableFamilies(const Call& call, const EngineTraits& engine);

/// Returns the engine in the parameter `Engine`, or else `fallback`. Throws InvalidParameterValue
/// if there is no such engine.
const EngineTraits& RequestedEngine(const Parameters& parameters, const EngineTraits& fallback);
/// Returns the family of the parameter `EngineVersion`, if the request has it. Throws
/// InvalidParameterCombination if `engine` has no such version, or if `Engine` names another one.
std::optional<EngineFamily> RequestedFamily(const Parameters& parameters,
                                            const EngineTraits& engine);
/// Adds that version, if any, to the patch of a cluster's configuration.
void ParseEngineVersionOption(const Parameters& parameters, const EngineTraits& engine,
                              Json* config);
/// Throws InvalidParameterCombination if the request asks for an older version than `current`, or
/// for a newer one without `AllowMajorVersionUpgrade`.
void CheckEngineVersionChange(const Parameters& parameters, const EngineFamily& current);

}  // namespace sixfold::rds
