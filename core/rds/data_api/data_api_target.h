// Resolves the parameters `resourceArn`, `secretArn` and `database` of a request, and decides
// whether the caller may use them.
#pragma once

#include <string>

#include "core/rds/action/action.h"
#include "core/rds/data_api/database_connection.h"

namespace sixfold::rds {

struct DataApiTarget {
  std::string identity;  // Identifies the cluster and the secret, to which a transaction belongs.
  DatabaseLogin login;
  bool enabled = false;  // The cluster's `data_api`.
};

/// Throws AwsError if the cluster or the secret does not exist, or if the caller's key may not log
/// in as the user that the secret names.
DataApiTarget ResolveDataApiTarget(const Call& call);

}  // namespace sixfold::rds
