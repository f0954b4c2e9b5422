// The actions of CloudWatch that read the metrics of clusters and instances.
#pragma once

namespace sixfold::rds {

class ActionTable;

void AddCloudWatchActions(ActionTable& table);

}  // namespace sixfold::rds
