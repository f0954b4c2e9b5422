// Gives the actions of other resources access to parameter groups and subnet groups: whether one
// exists, its tags, and the description of a subnet group. Letter case in names is ignored.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/rds/action/action.h"

namespace sixfold::rds {

enum class GroupType { kClusterParameters, kInstanceParameters, kSubnets };

/// The default group always exists and cannot be changed.
inline constexpr char kDefaultSubnetGroup[] = "default";
/// The annotation of a cluster that names its subnet group.
inline constexpr char kSubnetGroupAnnotation[] = "DBSubnetGroupName";

/// Returns the type of group that has this resource type in its ARN, if there is one.
std::optional<GroupType> GroupTypeOfArn(std::string_view arn_type);

/// Returns the name in lowercase. Throws AWS's error for a missing group if there is no such group.
std::string RequireGroup(const Call& call, GroupType type, const std::string& name);
TextMap GroupTags(const Call& call, GroupType type, const std::string& name);
/// Replaces all tags of a group.
void SetGroupTags(const Call& call, GroupType type, const std::string& name, const TextMap& tags);

/// Returns the shape `DBSubnetGroup`.
Json DescribeSubnetGroup(const Call& call, const std::string& name);

}  // namespace sixfold::rds
