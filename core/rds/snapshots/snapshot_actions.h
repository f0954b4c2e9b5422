// The RDS actions that create, describe, copy and delete DB cluster snapshots.
#pragma once

namespace sixfold::rds {

class ActionTable;

void AddSnapshotActions(ActionTable& table);

}  // namespace sixfold::rds
