// Enforces that the names of CHECK constraints are unique within a schema. Temporary tables are
// exempt.
#pragma once

#include "core/engine/catalog/definitions.h"
#include "core/engine/exec/plan_names.h"

namespace sixfold::exec {

/// Throws ER_CHECK_CONSTRAINT_DUP_NAME (3822) if `new_table` adds a constraint name that is already
/// used in its schema. `old_table` is the previous definition, or null for a new table.
void RequireFreeCheckNames(SessionContext& session, const catalog::TableDef* old_table,
                           const catalog::TableDef& new_table);

}  // namespace sixfold::exec
