// The actions that create a cluster: empty, from a snapshot, from the continuous backup of another
// cluster, or as a clone. As in Aurora, the new cluster has no instances, and it does not inherit
// the tags, the groups or the capacity range of its source.
#pragma once

#include "core/rds/action/action.h"

namespace sixfold::rds {

void AddClusterCreationActions(ActionTable& table);

}  // namespace sixfold::rds
