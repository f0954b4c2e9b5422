// Checks that existing rows can be given a value in the columns that ALTER TABLE adds as NOT NULL
// without a default.
#pragma once

#include "core/engine/exec/ddl/alter/alter_items.h"

namespace sixfold::exec {

/// Throws if the table has rows and such a column has no usable implicit default. The error is
/// ER_INVALID_USE_OF_NULL (1138) for a geometry column, and ER_TRUNCATED_WRONG_VALUE (1292) for a
/// DATE or DATETIME column if the SQL mode rejects zero dates.
void RequireValuesForRows(SessionContext& session, const Alteration& change);

}  // namespace sixfold::exec
