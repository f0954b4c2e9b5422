// Collects the actions of all services.
#pragma once

#include "core/rds/action/action.h"

namespace sixfold::rds {

/// Returns a new table. State that actions keep between calls lives as long as the table.
ActionTable AllActions();

}  // namespace sixfold::rds
