// Partition pruning: determines which partitions can contain the rows that a table access needs.
#pragma once

#include <cstdint>
#include <vector>

#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/physical/table_access.h"

namespace sixfold::exec {

/// Returns the ordinals of the stores to read: those in `access.stores` (all, if it is empty) that
/// can satisfy `access.path.partition_parts`. The evaluated bounds are allocated in `arena`.
std::vector<uint32_t> StoresToRead(const plan::TableAccess& access, plan::EvalContext& context,
                                   Arena* arena);

}  // namespace sixfold::exec
