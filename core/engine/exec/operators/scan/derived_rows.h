// Materialized rows of derived tables that are read in several places, and of recursive common
// table expressions.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "core/engine/exec/operators/rows/row_store.h"
#include "core/engine/exec/operators/rows/spill_file.h"

namespace sixfold::exec {

/// A materialized table. Rows are held in memory up to Execution::SpillBytes(), and the rest are
/// written to a spill file. All rows must be appended before any is read.
class DerivedRows final : public RunState {
 public:
  /// Reads the rows sequentially. The DerivedRows must outlive the reader.
  class Reader {
   public:
    explicit Reader(DerivedRows& rows);
    /// Returns true if some rows have been read and more may remain, so a larger batch is
    /// worthwhile.
    bool is_partly_read() const { return next_ > 0 && (next_ < in_memory_->size() || on_disk_); }
    /// Returns the next row, or null at the end. The row is valid until the next call. String data
    /// read from disk is allocated in `arena`.
    const types::Value* Next(Arena* arena) {
      return next_ < in_memory_->size() ? in_memory_->row(next_++) : NextFromDisk(arena);
    }

   private:
    const types::Value* NextFromDisk(Arena* arena);

    const RowStore* in_memory_;
    size_t next_ = 0;
    std::optional<SpillFile::Reader> on_disk_;
    std::vector<types::Value> row_;
  };

  DerivedRows(uint32_t width, Execution& execution) : execution_(execution), in_memory_(width) {}

  bool empty() const { return in_memory_.empty(); }
  void Append(const types::RowBatch& batch);
  void Clear();

 private:
  Execution& execution_;
  RowStore in_memory_;
  std::unique_ptr<SpillFile> on_disk_;
};

/// The working table of a recursive common table expression: the rows of the previous iteration,
/// which are the input of the next.
struct WorkingRows final : RunState {
  std::unique_ptr<DerivedRows> last_round;
};

}  // namespace sixfold::exec
