// Implements the part of AWS Secrets Manager that clients of the Data API and Terraform use.
#pragma once

namespace sixfold::rds {

class ActionTable;

/// Adds the actions that read secrets.
void AddSecretReadActions(ActionTable& table);
/// Adds the actions that create, change and delete secrets.
void AddSecretChangeActions(ActionTable& table);

}  // namespace sixfold::rds
