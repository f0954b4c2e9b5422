// Stores subnet groups. Sixfold has no subnets, so a group is only stored and returned. It is an
// annotation of the kind "subnet-group" in the native API:
//
//   {"name": "...", "description": "...", "subnets": ["..."], "tags": {"...": "..."}}
#pragma once

#include <string>

#include "core/rds/action/action.h"

namespace sixfold::rds {

inline constexpr char kSubnetGroupArnType[] = "subgrp";

/// Returns all groups by name, including the default group.
Json ReadSubnetGroups(const Call& call);
/// Returns a group, whose name may be in any letter case. Throws DBSubnetGroupNotFoundFault.
Json ReadSubnetGroup(const Call& call, const std::string& name);
/// Stores a new group. Throws DBSubnetGroupAlreadyExists.
void InsertSubnetGroup(const Call& call, const Json& group);
/// Replaces the members of a group that `members` contains, and returns the result.
Json UpdateSubnetGroup(const Call& call, const std::string& name, const Json& members);
/// Deletes a group. Throws InvalidDBSubnetGroupStateFault if a cluster uses it.
void EraseSubnetGroup(const Call& call, const std::string& name);

/// Returns the shape `DBSubnetGroup`.
Json SubnetGroupShape(const Call& call, const Json& group);

}  // namespace sixfold::rds
