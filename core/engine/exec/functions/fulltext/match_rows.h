// Provides the candidate rows of a MATCH to a scan that reads a table through a full-text index.
#pragma once

#include <string>
#include <vector>

#include "core/engine/exec/plan_names.h"

namespace sixfold::exec {

/// Returns the clustered keys of the rows that may satisfy access.path.match. The keys are in key
/// order and may include rows that do not match. If access.path.ordered is set, they are exactly
/// the matching rows, best first.
///
/// Returns null if the index cannot narrow the search, so that any row may match. The result is
/// valid until the execution ends.
const std::vector<std::string>* RowsToMatch(const TableAccess& access, EvalContext& context);

}  // namespace sixfold::exec
