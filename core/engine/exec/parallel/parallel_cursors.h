// Declares the cursors that replace ordinary ones in a parallel query. Each returns the same rows
// in the same order as the cursor that it replaces, and decides when it is first read whether to
// use other threads. They keep a copy of `fragment`.
#pragma once

#include <memory>

#include "core/engine/exec/parallel/slice_planner.h"

namespace sixfold::exec {

/// Creates a cursor for the root of `fragment` that concatenates the results of the slices.
std::unique_ptr<Cursor> MakeGatherCursor(const Fragment& fragment,
                                         std::shared_ptr<SlicePlanner> planner,
                                         Execution& execution);

/// Creates a cursor for `node`, an Aggregation or a Sort above `fragment`, that applies the
/// operator to each slice and then combines the results.
std::unique_ptr<Cursor> MakeTwoPhaseCursor(const PlanNode& node, const Fragment& fragment,
                                           std::shared_ptr<SlicePlanner> planner,
                                           Execution& execution);

}  // namespace sixfold::exec
