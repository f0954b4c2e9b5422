// The actions that describe the engine and its instance classes.
#pragma once

#include "core/rds/action/action.h"

namespace sixfold::rds {

void AddEngineActions(ActionTable& table);

}  // namespace sixfold::rds
