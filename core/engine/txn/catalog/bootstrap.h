// Initializes the catalog of a new volume with the schemas mysql and sys, the master account, the
// engine version and the format version. The first writer does this once.
#pragma once

#include "core/base/versions/engine_version.h"
#include "core/engine/catalog/accounts.h"

namespace sixfold::txn {

class TransactionManager;

/// Writes the initial catalog and waits for the commit. Returns false, and does nothing, if the
/// catalog already exists. Throws SqlError if its format is not supported or if the commit fails.
/// A `database` that is not empty is created in the same transaction. With `lower_case_names`, the
/// catalog gets lower_case_table_names=1.
bool BootstrapCatalog(TransactionManager& manager, const catalog::Account& master,
                      std::string_view database = {},
                      EngineVersion engine_version = kOriginalEngineVersion,
                      bool lower_case_names = false);

}  // namespace sixfold::txn
