// The base class of scans over derived, recursive and virtual tables.
#pragma once

#include "core/engine/exec/operators/cursor.h"
#include "core/engine/plan/physical/scans.h"

namespace sixfold::exec {

/// Holds the output batch, which has the slot layout of the query block, and applies the scan's
/// filters to it.
class ScanCursor : public Cursor {
 protected:
  ScanCursor(const plan::ScanOutput& output, Execution& execution)
      : execution_(execution), output_(output), batch_(output.width) {}

  /// Removes the rows of `batch_` that fail the filters. Returns false if no rows remain.
  bool FilterRows() {
    if (!output_.filters.empty()) {
      scratch_.Reset();
      EvalContext context = execution_.Context(&scratch_, outer_);
      FilterBatch(output_.filters, context, &batch_, output_.slot_begin,
                  output_.slot_begin + static_cast<uint32_t>(output_.columns.size()));
    }
    return batch_.rows() > 0;
  }

  Execution& execution_;
  const plan::ScanOutput& output_;
  RowBatch batch_;
  const EvalContext* outer_ = nullptr;
  Arena scratch_;
};

}  // namespace sixfold::exec
