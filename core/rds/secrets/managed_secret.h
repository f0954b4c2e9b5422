// Keeps the password of a cluster's master user in a secret, for ManageMasterUserPassword. The
// secret is named "rds!cluster-<cluster>". Secrets Manager's actions can read it but not change it.
#pragma once

#include <string>

#include "core/rds/action/action.h"

namespace sixfold::rds {

/// Returns a random password that the strictest password policy accepts.
std::string GeneratePassword();

/// Creates the cluster's secret or gives it a new version, and returns its ARN.
std::string PutMasterUserSecret(const Call& call, const std::string& cluster,
                                const std::string& user, const std::string& password);

/// Deletes the cluster's secret without a recovery period. Does nothing if there is none.
void DeleteMasterUserSecret(const Call& call, const std::string& cluster);

}  // namespace sixfold::rds
