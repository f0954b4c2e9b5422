// Defines the working table, through which a recursive common table expression reads the rows of
// its previous iteration.
#pragma once

#include <cstdint>
#include <vector>

#include "core/plan/query/block.h"

namespace sixfold::plan {

struct RecursiveTable {
  /// The columns of the common table expression.
  std::vector<OutputColumn> columns;
  /// The ID of the execution state that holds the rows.
  uint32_t state_id = 0;
};

}  // namespace sixfold::plan
