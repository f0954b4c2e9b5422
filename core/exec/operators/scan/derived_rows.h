// Rows kept for a whole execution: of derived tables read in several places, and of recursive
// tables. The first ones are in memory, what comes after Execution::SpillBytes() is on disk.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "core/exec/operators/rows/row_store.h"
#include "core/exec/operators/rows/spill_file.h"

namespace sixfold::exec {

/// All rows are appended before the first is read.
class DerivedRows final : public RunState {
 public:
  /// One pass over the rows, which must outlive it.
  class Reader {
   public:
    explicit Reader(DerivedRows& rows);
    /// It gave rows and has more: larger batches pay.
    bool is_amid() const { return next_ > 0 && (next_ < in_memory_->size() || on_disk_); }
    /// Null at the end. Valid until the next call; bytes of rows from disk are put into `arena`.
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

/// Of a recursive table: the last round's rows, which the next one is made from.
struct WorkingRows final : RunState {
  std::unique_ptr<DerivedRows> last_round;
};

}  // namespace sixfold::exec
