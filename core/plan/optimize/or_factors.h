// What an OR of ANDs says for certain, as conditions of their own:
//
//   (a = b AND c = 1) OR (a = b AND c = 2)   a = b, which can be a hash key, and c = 1 OR c = 2,
//                                            which can be tested before the join
//
// The OR itself stays.
#pragma once

#include <vector>

#include "core/plan/optimize/sargs.h"

namespace sixfold::plan {

class OptimizerContext;

void AddOrFactors(OptimizerContext& context, const QueryBlock* block,
                  std::vector<Conjunct>* conjuncts);

}  // namespace sixfold::plan
