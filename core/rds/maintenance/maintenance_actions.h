// The RDS actions for pending maintenance. `db-upgrade` is pending while the processes of a cluster
// do not run the installed programs, and `resume-side-effects` after a restore or a clone.
#pragma once

namespace sixfold::rds {

class ActionTable;

void AddMaintenanceActions(ActionTable& table);

}  // namespace sixfold::rds
