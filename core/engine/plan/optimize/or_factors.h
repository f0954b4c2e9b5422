// Derives the conditions that an OR of ANDs implies, and adds them as separate conjuncts.
//
//   (a = b AND c = 1) OR (a = b AND c = 2)
//
// This implies a = b, which can be a hash key, and c = 1 OR c = 2, which can be evaluated before
// the join. The original OR is still evaluated.
#pragma once

#include <vector>

#include "core/engine/plan/optimize/access/sargs.h"

namespace sixfold::plan {

class OptimizerContext;

/// Appends the conditions that each OR in `*conjuncts` implies.
void AddOrFactors(OptimizerContext& context, const QueryBlock* block,
                  std::vector<Conjunct>* conjuncts);

}  // namespace sixfold::plan
