// Rewrites the expressions that are evaluated after grouping to read the grouped row layout. The
// layout holds the group keys, then the aggregates, and then the first value in the group of every
// other column. Such a column is functionally dependent on the keys, or ONLY_FULL_GROUP_BY is off.
#pragma once

#include "core/base/arena.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::plan {

/// Rewrites the expressions that are evaluated after grouping to read the grouped row layout.
void RewriteGrouped(Arena* arena, QueryBlock* block);

}  // namespace sixfold::plan
