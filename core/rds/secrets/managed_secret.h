// Keeps the password of a cluster's master user in a secret, for ManageMasterUserPassword. The
// secret is named "rds!cluster-<random ID>", as in AWS, so the cluster can be renamed. Secrets
// Manager's actions can read it but not change it.
#pragma once

#include <string>

#include "core/rds/action/action.h"

namespace sixfold::rds {

/// Returns a random password that the strictest password policy accepts.
std::string GeneratePassword();

/// Gives the secret `arn` a new version, or creates a secret if `arn` is null. Returns its ARN.
std::string PutMasterUserSecret(const Call& call, const Json& arn, const std::string& cluster,
                                const std::string& user, const std::string& password);

/// Deletes the cluster's secret without a recovery period. Does nothing if there is none.
void DeleteMasterUserSecret(const Call& call, const Json& arn);

}  // namespace sixfold::rds
