// What TIMESTAMP columns get without being told where explicit_defaults_for_timestamp is OFF, as in
// MySQL before 8.0 (the manual's "Automatic Initialization and Updating for TIMESTAMP").
#pragma once

#include "core/catalog/definitions.h"
#include "core/exec/plan_names.h"

namespace sixfold::exec {

/// Whether the column is a TIMESTAMP to which the session gives such attributes. The first of them:
/// NOT NULL, unless NULL is written.
bool HasImplicitAttributes(SessionContext& session, const catalog::ColumnDef& column);

/// `column` is one of the table's, just defined. Where it has no default, the table's first
/// TIMESTAMP gets the current time, also at each change of its row, and others get the zero date
/// (1067 where the sql_mode forbids it).
void AddImplicitDefault(SessionContext& session, const catalog::TableDef& table,
                        catalog::ColumnDef* column);

}  // namespace sixfold::exec
