// Initializes the catalog of a new volume. The first writer does this when it is promoted.
#pragma once

#include "core/base/status.h"

namespace sixfold::server {

class Accounts;
class Instance;

/// Writes the initial catalog, including the master account, and blocks until it is durable. Does
/// nothing if the catalog exists already. `lower_case_names` is the parameter
/// lower_case_table_names. The instance must be the writer. Returns Unavailable if the catalog
/// cannot be written.
Status BootstrapCatalog(Instance& instance, Accounts& accounts, bool lower_case_names);

}  // namespace sixfold::server
