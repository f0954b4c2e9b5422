// Performs CHECK, ANALYZE and OPTIMIZE TABLE on one base table. Each function needs a session
// without an open transaction, runs in transactions of its own, and throws SqlError on failure.
#pragma once

#include "core/server/statements/maintenance/maintenance_target.h"

namespace sixfold::server {

class StatementRunner;

/// Checks the rows, indexes and constraints at one snapshot, while other sessions continue to
/// change rows. Returns the result rows, of which the last says "OK" or "Corrupt". A row without
/// its parent row is only a warning, because foreign_key_checks = 0 permits it.
MaintenanceMessages CheckBaseTable(StatementRunner& runner, const MaintenanceTarget& target);

/// Refreshes the statistics of the table, and makes cached plans use them.
void AnalyzeBaseTable(StatementRunner& runner, const MaintenanceTarget& target);

/// Rebuilds the whole table online, as ALTER TABLE ... FORCE does. This recomputes the generated
/// columns, the partition of each row, and all indexes.
void RebuildBaseTable(StatementRunner& runner, const MaintenanceTarget& target);

}  // namespace sixfold::server
