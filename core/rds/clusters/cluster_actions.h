// The actions that describe, modify, stop, start, fail over and delete a cluster.
#pragma once

#include "core/rds/action/action.h"

namespace sixfold::rds {

void AddClusterActions(ActionTable& table);

/// Runs the action ModifyDBCluster.
Json ModifyDbCluster(const Call& request);

}  // namespace sixfold::rds
