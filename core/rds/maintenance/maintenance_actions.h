// The RDS actions for pending maintenance. The only kind is `db-upgrade`: the processes of a
// cluster do not run the installed programs yet.
#pragma once

namespace sixfold::rds {

class ActionTable;

void AddMaintenanceActions(ActionTable& table);

}  // namespace sixfold::rds
