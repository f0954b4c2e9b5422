// Formats plans as JSON, for EXPLAIN FORMAT=JSON and the optimizer trace.
#pragma once

#include <string>
#include <vector>

#include "core/engine/exec/plan_names.h"

namespace sixfold::exec {

/// Returns the output of EXPLAIN FORMAT=JSON: one object per query block, with its tables in join
/// order. The first block is the top-level query; the others are listed as its subqueries.
std::string ExplainJson(const std::vector<const QueryBlock*>& blocks);
/// Returns an optimizer trace with one step per query block, in planning order. Each step shows the
/// chosen plan in the format of ExplainJson().
std::string TraceJson(const std::vector<QueryBlock*>& blocks);

}  // namespace sixfold::exec
