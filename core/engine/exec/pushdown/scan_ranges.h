// Converts the access path of a scan into the ranges of stored keys that read servers work on.
#pragma once

#include <vector>

#include "core/engine/exec/plan_names.h"
#include "core/engine/txn/table/key_slice.h"

namespace sixfold::exec::pushdown {

/// Returns the key ranges that `access` reads, in the order of the plain scan. Returns none if they
/// are too many to be worth a request each, or if evaluating them raises a warning or an error,
/// which only the plain scan raises exactly once.
std::vector<txn::KeySlice> KeyRangesOfScan(const TableAccess& access, const PlanMemory& memory,
                                           Execution& execution);

}  // namespace sixfold::exec::pushdown
