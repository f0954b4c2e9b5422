// Implements the SQL mode ONLY_FULL_GROUP_BY. An expression that is evaluated after grouping may
// use a column only if it is functionally dependent on the GROUP BY columns. Columns of virtual
// tables are not checked, because their keys are unknown.
#pragma once

#include "core/engine/plan/query/block.h"

namespace sixfold::plan {

/// Throws ER_WRONG_FIELD_WITH_GROUP (1055) if the block uses a column that is not
/// functionally dependent on the GROUP BY columns. Without GROUP BY, the error is
/// ER_MIX_OF_GROUP_FUNC_AND_FIELDS (1140).
void CheckOnlyFullGroupBy(const QueryBlock& block);
/// Throws ER_FIELD_IN_ORDER_NOT_SELECT (3065) if a DISTINCT block is ordered by a column that is
/// not in its select list.
void CheckDistinctOrder(const QueryBlock& block);

}  // namespace sixfold::plan
