// Implements the implicit attributes that TIMESTAMP columns get when
// explicit_defaults_for_timestamp is OFF, as was the default before MySQL 8.0.
//
// Source: "Automatic Initialization and Updating for TIMESTAMP" in the MySQL manual.
#pragma once

#include "core/engine/catalog/definitions.h"
#include "core/engine/exec/plan_names.h"

namespace sixfold::exec {

/// Returns true if the column is a TIMESTAMP and explicit_defaults_for_timestamp is OFF. Such a
/// column is NOT NULL unless it is declared NULL.
bool HasImplicitAttributes(SessionContext& session, const catalog::ColumnDef& column);

/// Gives an implicit default to a column for which HasImplicitAttributes() is true, if it is NOT
/// NULL, not generated and has no default. `column` must be a newly defined element of
/// `table.columns`.
///
/// The table's first TIMESTAMP column gets DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP,
/// unless it has its own ON UPDATE clause. Any other gets the zero date. Throws ER_INVALID_DEFAULT
/// (1067) if the SQL mode forbids zero dates.
void AddImplicitDefault(SessionContext& session, const catalog::TableDef& table,
                        catalog::ColumnDef* column);

}  // namespace sixfold::exec
