// Gives the cluster the source's lower_case_table_names. A cluster with the value 0 can take the
// value 1 while it is empty. The value 2, which is the default on macOS, does not exist in Sixfold.
#pragma once

#include "core/migrate/report.h"
#include "core/migrate/source_server.h"

namespace sixfold::migrate {

/// Reports an error if the cluster has another setting than the source and cannot take it.
void CheckTableNameCase(const SourceServer& source, Connection& target, Report& report);
/// Sets lower_case_table_names to 1 in the cluster if the source has that value. Call it before
/// anything is created. Throws MigrationError if the cluster refuses.
void AdoptTableNameCase(const SourceServer& source, Connection& target, Report& report);

}  // namespace sixfold::migrate
