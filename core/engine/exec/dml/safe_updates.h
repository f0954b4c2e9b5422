// Implements sql_safe_updates, which refuses an UPDATE or DELETE that would scan a whole table.
#pragma once

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::exec {

/// Throws ER_UPDATE_WITHOUT_KEY_IN_SAFE_MODE (1175) if sql_safe_updates is enabled, the statement
/// has no LIMIT, and its conditions do not restrict an index of each table that it modifies. The
/// result depends on the values of parameters, but not on the access path that the optimizer chose.
void RequireKeyInSafeMode(Execution& execution, const QueryBlock& block);

}  // namespace sixfold::exec
