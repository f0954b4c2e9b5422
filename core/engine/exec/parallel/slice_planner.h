// SlicePlanner decides at run time whether a fragment runs in parallel, and divides its source.
// One object serves all fragments of an execution, on the session's thread.
#pragma once

#include <optional>
#include <vector>

#include "core/engine/exec/parallel/sliced_cursor.h"
#include "core/engine/plan/parallel_workers.h"
#include "core/engine/txn/table/key_slice.h"

namespace sixfold::exec {

class SlicePlanner {
 public:
  /// If `forced` is true, the size of a fragment and the load of the instance do not matter.
  SlicePlanner(Execution& execution, const PlanMemory& memory, bool forced)
      : execution_(execution), memory_(memory), forced_(forced) {}

  const PlanMemory& memory() const { return memory_; }
  bool forced() const { return forced_; }

  /// Returns the reason why `fragment` must run serially now, or nullopt if there is none.
  std::optional<plan::ParallelEvent> Refusal(const Fragment& fragment) const;
  /// Makes the rest of the execution serial, because a worker has met a warning or an error.
  void RecordFailure() { has_failed_ = true; }

  /// Divides the scan of `fragment` into key ranges that take at most about `max_work` each.
  /// Returns none if the scan cannot be divided.
  std::vector<txn::KeySlice> DivideScan(const Fragment& fragment, double max_work) const;
  /// Divides `rows`, which come from the input of `fragment`, in the same way. Returns one slice if
  /// they are too few for parallel query.
  std::vector<Slice> DivideRows(const Fragment& fragment, const RowStore& rows,
                                double max_work) const;

 private:
  size_t SliceCount(double work, double max_work) const;

  Execution& execution_;
  const PlanMemory& memory_;
  const bool forced_;
  bool has_failed_ = false;
};

/// Returns one Slice for each key range. The slices point into `keys`.
std::vector<Slice> SlicesOf(const std::vector<txn::KeySlice>& keys);

}  // namespace sixfold::exec
