// Expands conditions with OR into lists of sargs, so that each list can be read through its own key
// ranges.
#pragma once

#include <vector>

#include "core/engine/plan/optimize/access/sargs.h"

namespace sixfold::plan {

/// A conjunct that only the rows in at least one of its branches can satisfy.
struct Disjunction {
  struct Branch {
    std::vector<Sarg> sargs;  // None of them is exact.
    std::vector<Expression*> conditions;
  };

  size_t conjunct = 0;  // Its position in the list of conjuncts.
  std::vector<Branch> branches;
};

/// Returns the disjunctions among `conjuncts` of which every branch restricts an indexed column of
/// `table`. Nested ORs are multiplied out, up to a limit.
std::vector<Disjunction> FindDisjunctions(const TableRef& table,
                                          const std::vector<Conjunct>& conjuncts);

}  // namespace sixfold::plan
