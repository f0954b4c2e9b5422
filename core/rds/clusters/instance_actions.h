// The actions that create, describe, modify, reboot and delete the instances of clusters.
#pragma once

#include "core/rds/action/action.h"

namespace sixfold::rds {

void AddInstanceActions(ActionTable& table);

/// Runs the action ModifyDBInstance.
Json ModifyDbInstance(const Call& request);

}  // namespace sixfold::rds
