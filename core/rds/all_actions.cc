#include "core/rds/all_actions.h"

#include "core/rds/maintenance/maintenance_actions.h"
#include "core/rds/metrics/cloudwatch_actions.h"
#include "core/rds/snapshots/backtrack_actions.h"
#include "core/rds/snapshots/snapshot_actions.h"
#include "core/rds/sts/sts_actions.h"

namespace sixfold::rds {

ActionTable AllActions() {
  ActionTable table;
  AddSnapshotActions(table);
  AddBacktrackActions(table);
  AddMaintenanceActions(table);
  AddCloudWatchActions(table);
  AddStsActions(table);
  return table;
}

}  // namespace sixfold::rds
