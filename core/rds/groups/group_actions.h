// The RDS actions for parameter groups and subnet groups.
#pragma once

namespace sixfold::rds {

class ActionTable;

/// Adds the actions that create, copy, describe and delete parameter groups.
void AddParameterGroupActions(ActionTable& table);
/// Adds the actions that describe, modify and reset the parameters in a group.
void AddParameterActions(ActionTable& table);
void AddSubnetGroupActions(ActionTable& table);

}  // namespace sixfold::rds
