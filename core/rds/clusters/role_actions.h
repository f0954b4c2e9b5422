// The actions that associate IAM roles with a cluster. A role is only stored and returned, because
// a cluster reaches other services with the credentials in its section `aws`.
#pragma once

#include "core/rds/action/action.h"
#include "core/rds/clusters/db_cluster.h"

namespace sixfold::rds {

void AddRoleActions(ActionTable& table);

/// Returns the member `AssociatedRoles` of the shape DBCluster.
Json AssociatedRoles(const DbCluster& cluster);

}  // namespace sixfold::rds
