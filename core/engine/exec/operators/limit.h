// Converts the operands of LIMIT, and reports the rows that the OFFSET of a query skipped, which
// FOUND_ROWS() includes.
#pragma once

#include <cstdint>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/execution.h"

namespace sixfold::exec {

/// Converts a LIMIT or OFFSET value to a row count. Throws ER_WRONG_ARGUMENTS (1210) if it is
/// negative, a DECIMAL or a fraction, which a parameter can be. Some drivers send every number as a
/// DOUBLE, so a whole one is accepted.
uint64_t RowsOf(const types::Value& value);

/// Returns the number of rows that the OFFSET of the query with the plan `root` has skipped in
/// `execution`. The offsets of subqueries and derived tables do not count.
uint64_t RowsSkippedByOffset(const PlanNode& root, Execution& execution);

}  // namespace sixfold::exec
