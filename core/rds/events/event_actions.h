// The RDS actions that read events and log files.
#pragma once

namespace sixfold::rds {

class ActionTable;

void AddEventActions(ActionTable& table);
void AddSubscriptionActions(ActionTable& table);
void AddLogFileActions(ActionTable& table);

}  // namespace sixfold::rds
