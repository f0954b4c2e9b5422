// Which partitions can have rows that an access looks for.
#pragma once

#include <cstdint>
#include <vector>

#include "core/plan/expression/execution.h"
#include "core/plan/physical/table_access.h"

namespace sixfold::exec {

/// Ordinals of the stores of TableAccess::stores that AccessPath::partition_parts leave; the values
/// compared live in `arena`.
std::vector<uint32_t> StoresToRead(const plan::TableAccess& access, plan::EvalContext& context,
                                   Arena* arena);

}  // namespace sixfold::exec
