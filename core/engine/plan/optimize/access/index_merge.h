// Plans index merges, which combine the rows of several indexes (see "Index Merge Optimization" in
// the MySQL manual). All conditions must still be evaluated for the rows that are found.
#pragma once

#include <functional>

#include "core/engine/plan/optimize/access/access_choice.h"

namespace sixfold::plan {

/// Replaces `*choice` with the union of one path for each branch of a disjunction, if that is
/// cheaper. `count` may improve the estimate of such a path. `dependent` is as for ChooseAccess().
void ConsiderUnion(const AccessRequest& request, bool dependent,
                   const std::function<void(AccessChoice*)>& count, AccessChoice* choice);

/// Replaces `*choice` with the intersection of equality lookups in several indexes, if that is
/// cheaper.
void ConsiderIntersection(const AccessRequest& request, bool dependent, AccessChoice* choice);

}  // namespace sixfold::plan
