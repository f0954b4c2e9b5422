// Reports the rows that the OFFSET of a query skipped, which FOUND_ROWS() includes.
#pragma once

#include <cstdint>

#include "core/exec/plan_names.h"
#include "core/plan/expression/execution.h"

namespace sixfold::exec {

/// Returns the number of rows that the OFFSET of the query with the plan `root` has skipped in
/// `execution`. The offsets of subqueries and derived tables do not count.
uint64_t RowsSkippedByOffset(const PlanNode& root, Execution& execution);

}  // namespace sixfold::exec
