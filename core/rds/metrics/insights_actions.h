// The actions of the Performance Insights API. They serve the database load, in average active
// sessions, from the load history of the instance's cluster.
#pragma once

namespace sixfold::rds {

class ActionTable;

void AddPerformanceInsightsActions(ActionTable& table);

}  // namespace sixfold::rds
