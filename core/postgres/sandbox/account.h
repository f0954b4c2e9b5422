// Chooses the account under which PostgreSQL runs.
#pragma once

#include <sys/types.h>

#include "core/base/status.h"

namespace sixfold::postgres {

struct Account {
  uid_t user = 0;
  gid_t group = 0;
};

/// Returns the account of this process or, if that is root, the account `postgres`. Returns
/// InvalidArgument if that does not exist.
StatusOr<Account> SandboxAccount();

}  // namespace sixfold::postgres
