// The actions on blue/green deployments.
#pragma once

#include "core/rds/action/action.h"

namespace sixfold::rds {

void AddBlueGreenActions(ActionTable& table);

}  // namespace sixfold::rds
