#include "core/server/bootstrap.h"

#include "core/base/log.h"
#include "core/engine/txn/catalog/bootstrap.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/instance.h"

namespace sixfold::server {

Status BootstrapCatalog(Instance& instance, Accounts& accounts, bool lower_case_names) {
  try {
    if (txn::BootstrapCatalog(
            *instance.transactions(), accounts.Master(), instance.cluster().database_name,
            instance.cluster().engine_version.value_or(kDefaultEngineVersion), lower_case_names)) {
      log::Info("initialized the catalog of a new volume");
    }
  } catch (const SqlError& error) {
    // Any error is returned to the caller as a Status.
    return Unavailable("cannot write the initial catalog: {} ({})", error.message(),
                       error.number());
  }
  return OkStatus();
}

}  // namespace sixfold::server
