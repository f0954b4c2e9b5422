// Implements GetCallerIdentity, the action of the Security Token Service with which clients such as
// Terraform check their credentials.
#pragma once

namespace sixfold::rds {

class ActionTable;

void AddStsActions(ActionTable& table);

}  // namespace sixfold::rds
