// The actions that describe, modify, stop, start, fail over and delete a cluster.
#pragma once

#include "core/rds/action/action.h"

namespace sixfold::rds {

void AddClusterActions(ActionTable& table);

}  // namespace sixfold::rds
