// Plans an index merge, which evaluates a condition such as a = 1 OR b = 2 with one index for each
// branch when no single index is useful.
#pragma once

#include <vector>

#include "core/engine/plan/optimize/access_choice.h"

namespace sixfold::plan {

/// Replaces `*choice` with an index merge if an OR among `conjuncts` allows a cheaper one. The
/// condition must still be evaluated for the rows that are found.
void ConsiderIndexMerge(const AccessRequest& request, const std::vector<Conjunct>& conjuncts,
                        const QueryBlock* block, AccessChoice* choice);

}  // namespace sixfold::plan
