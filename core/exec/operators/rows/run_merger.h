// RunMerger: sorted runs on disk as one sorted sequence. Rows that tie come in the order of the
// runs.
#pragma once

#include <memory>
#include <vector>

#include "core/base/arena.h"
#include "core/exec/operators/cursor.h"
#include "core/exec/operators/rows/row_store.h"
#include "core/exec/operators/rows/spill_file.h"
#include "core/plan/physical/row_nodes.h"

namespace sixfold::exec {

class RunMerger {
 public:
  /// `width`: of the runs' rows. `columns` must outlive it.
  RunMerger(uint32_t width, const std::vector<plan::SortColumn>& columns)
      : width_(width), columns_(columns) {}

  void AddRun(std::unique_ptr<SpillFile> file);
  /// Sorts the rows and writes them as one more run. They are gone afterwards.
  void SpillRun(RowStore* rows, Execution& execution);
  bool empty() const { return runs_.empty(); }
  void Clear();

  /// After the last run was added.
  void Start();
  /// The first `values` values of the next row become that row of the batch; false at the end.
  bool Next(RowBatch* batch, uint32_t row, uint32_t values);

 private:
  struct Run {
    std::unique_ptr<SpillFile> file;
    std::vector<Value> row;
    Arena arena;
  };
  /// Of two runs, the one whose row comes later.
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
