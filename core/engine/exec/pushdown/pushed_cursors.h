// Declares the cursors that replace ordinary ones when a scan is pushed down. Each returns the same
// rows in the same order as the cursor that it replaces, and raises the same warnings and errors.
#pragma once

#include <memory>
#include <string>

#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/parallel/fragment.h"

namespace sixfold::exec::pushdown {

/// A plan node that read servers can evaluate.
struct PushedNode {
  const plan::TableScan* scan = nullptr;  // The node itself, or the child of an Aggregation.
  const QueryBlock* block = nullptr;
  const PlanMemory* memory = nullptr;
  std::string program;
};

/// Creates a cursor for `pushed.scan`. After a failed request it continues with plain reads.
std::unique_ptr<Cursor> MakePushedScanCursor(const PushedNode& pushed, Execution& execution);

/// Creates a cursor for the Aggregation `node` that combines partial aggregates. After a failed
/// request it starts again with plain reads.
std::unique_ptr<Cursor> MakePushedAggregateCursor(const PlanNode& node, const PushedNode& pushed,
                                                  Execution& execution);

}  // namespace sixfold::exec::pushdown
