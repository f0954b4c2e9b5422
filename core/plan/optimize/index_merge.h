// Index merge: a = 1 OR b = 2 through an index for each branch, where no single index helps.
#pragma once

#include <vector>

#include "core/plan/optimize/access_choice.h"

namespace sixfold::plan {

/// Replaces `choice` where an OR among the conditions offers something
/// cheaper. The condition has to be tested all the same.
void ConsiderIndexMerge(const AccessQuestion& question, const std::vector<Conjunct>& conjuncts,
                        const QueryBlock* block, AccessChoice* choice);

}  // namespace sixfold::plan
