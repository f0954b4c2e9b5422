// The actions that list, add and remove the tags of resources of every type.
#pragma once

#include "core/rds/action/action.h"

namespace sixfold::rds {

void AddTagActions(ActionTable& table);

}  // namespace sixfold::rds
