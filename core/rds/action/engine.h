// Names the one engine that the RDS API offers, and its versions, in the terms of Amazon RDS.
//
// Sixfold has no minor versions. It accepts any minor version of Aurora, keeps it in the annotation
// `EngineVersion`, and returns it, so that infrastructure code finds what it has asked for.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/versions/engine_version.h"
#include "core/rds/protocol/json.h"
#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

inline constexpr char kEngine[] = "aurora-mysql";
inline constexpr char kEngineVersionAnnotation[] = "EngineVersion";

/// Returns the version that a text such as "8.0" or "8.0.mysql_aurora.3.08.0" belongs to, if any.
std::optional<EngineVersion> MajorVersionOf(std::string_view text);
/// Returns the member `engine` of a native description of a cluster or snapshot.
std::string EngineNameIn(const Json& description);
/// Returns the member `engine_version` of a native description of a cluster, snapshot or group.
EngineVersion EngineVersionIn(const Json& description);
/// Returns `given` if it is a minor version of `version`, and otherwise the default minor version.
std::string FullEngineVersion(EngineVersion version, const Json& given = nullptr);
/// Returns the `EngineVersion` for the native description of a cluster or snapshot.
std::string DescribedEngineVersion(const Json& description);

/// Returns the name of the version's family of parameter groups, such as "aurora-mysql8.4".
std::string ParameterGroupFamily(EngineVersion version);

/// Returns the version in the parameter `EngineVersion`, if the request has it. Throws
/// InvalidParameterCombination if there is no such version.
std::optional<EngineVersion> RequestedEngineVersion(const Parameters& parameters);
/// Adds that version, if any, to the patch of a cluster's configuration.
void ParseEngineVersionOption(const Parameters& parameters, Json* config);
/// Throws InvalidParameterCombination if the request asks for an older version than `current`, or
/// for a newer one without `AllowMajorVersionUpgrade`.
void CheckEngineVersionChange(const Parameters& parameters, EngineVersion current);

}  // namespace sixfold::rds
