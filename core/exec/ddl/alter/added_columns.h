// New NOT NULL columns without a default, for which the rows that are there may have no value.
#pragma once

#include "core/exec/ddl/alter/alter_items.h"

namespace sixfold::exec {

/// Unless the table is empty: 1138 for a geometry, 1292 for a date where the SQL mode refuses zero
/// dates.
void RequireValuesForRows(SessionContext& session, const Alteration& change);

}  // namespace sixfold::exec
