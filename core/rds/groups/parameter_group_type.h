// RDS has two sets of actions, for cluster parameter groups and for instance parameter groups,
// which differ only in their names. ParameterGroupType holds those names for one set, and calls the
// native routes for its groups.
#pragma once

#include <string>

#include "core/rds/action/engine.h"

namespace sixfold::rds {

inline constexpr ErrorCode kParameterGroupNotFound{"DBParameterGroupNotFound", 404};

struct ParameterGroupType {
  const char* native;    // The `type` in the native API.
  const char* arn_type;  // The resource type in an ARN.
  // The names of the shape, and of the members of requests and results.
  const char* shape;
  const char* name;
  const char* source;
  const char* target;
  const char* target_description;

  /// Sends a request about an existing group, whose name may be in any letter case.
  Json Send(const Call& call, const std::string& method, const std::string& group,
            const Json& body = nullptr) const;
  /// Returns the native description of a group.
  Json Read(const Call& call, const std::string& group) const {
    return Send(call, "GET", group).at("group");
  }
};

inline constexpr ParameterGroupType kClusterParameterGroups{
    "cluster",
    "cluster-pg",
    "DBClusterParameterGroup",
    "DBClusterParameterGroupName",
    "SourceDBClusterParameterGroupIdentifier",
    "TargetDBClusterParameterGroupIdentifier",
    "TargetDBClusterParameterGroupDescription"};
inline constexpr ParameterGroupType kInstanceParameterGroups{"instance",
                                                             "pg",
                                                             "DBParameterGroup",
                                                             "DBParameterGroupName",
                                                             "SourceDBParameterGroupIdentifier",
                                                             "TargetDBParameterGroupIdentifier",
                                                             "TargetDBParameterGroupDescription"};

/// Returns the family in the parameter `DBParameterGroupFamily`, or throws InvalidParameterValue.
EngineFamily RequestedGroupFamily(const Parameters& parameters);

}  // namespace sixfold::rds
