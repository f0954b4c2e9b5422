// The merge phase of an external merge sort.
#pragma once

#include <memory>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/operators/rows/row_store.h"
#include "core/engine/exec/operators/rows/spill_file.h"
#include "core/engine/plan/physical/row_nodes.h"

namespace sixfold::exec {

/// Merges sorted runs on disk into one sorted sequence. Rows with equal keys are returned in the
/// order in which their runs were added.
class RunMerger {
 public:
  /// `width` is the number of values in each row. `columns` must outlive the merger.
  RunMerger(uint32_t width, const std::vector<plan::SortColumn>& columns)
      : width_(width), columns_(columns) {}

  /// Adds a file whose rows are already sorted.
  void AddRun(std::unique_ptr<SpillFile> file);
  /// Sorts `rows`, writes them as a new run and clears the store.
  void SpillRun(RowStore* rows, Execution& execution);
  bool empty() const { return runs_.empty(); }
  void Clear();

  /// Starts merging. Call this after the last run has been added.
  void Start();
  /// Copies the first `values` values of the next row into row `row` of `batch`. Returns false at
  /// the end.
  bool Next(RowBatch* batch, uint32_t row, uint32_t values);

 private:
  struct Run {
    std::unique_ptr<SpillFile> file;
    std::vector<Value> row;
    Arena arena;
  };
  /// The heap comparator. It returns true if the current row of run `a` sorts after that of run
  /// `b`.
  struct Later {
    const RunMerger* merger;
    bool operator()(uint32_t a, uint32_t b) const;
  };

  bool Advance(uint32_t run);

  uint32_t width_;
  const std::vector<plan::SortColumn>& columns_;
  std::vector<std::unique_ptr<Run>> runs_;
  std::vector<uint32_t> heap_;
};

}  // namespace sixfold::exec
