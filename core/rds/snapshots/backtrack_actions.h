// The RDS actions that backtrack a DB cluster and list its backtracks.
#pragma once

namespace sixfold::rds {

class ActionTable;

void AddBacktrackActions(ActionTable& table);

}  // namespace sixfold::rds
