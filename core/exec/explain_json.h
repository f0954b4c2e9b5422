// EXPLAIN FORMAT=JSON: one object for each query block, with its tables in join order.
#pragma once

#include <string>
#include <vector>

#include "core/exec/plan_names.h"

namespace sixfold::exec {

std::string ExplainJson(const std::vector<const QueryBlock*>& blocks);
/// An optimizer trace: one step for each block, in the order they were planned, with the same
/// object as what was chosen.
std::string TraceJson(const std::vector<QueryBlock*>& blocks);

}  // namespace sixfold::exec
