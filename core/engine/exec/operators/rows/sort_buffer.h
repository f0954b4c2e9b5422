// SortBuffer holds the rows of a sort in memory.
//
// If only the first N rows of the order are needed, it discards the others from time to time. The
// last row that remains then bounds the order, and later rows that do not sort before it are not
// stored at all.
#pragma once

#include <memory>
#include <vector>

#include "core/engine/exec/operators/rows/row_store.h"
#include "core/engine/plan/physical/row_nodes.h"

namespace sixfold::types {
class AsciiOrder;
}

namespace sixfold::exec {

/// Collects rows, and keeps rows with equal keys in the order of their arrival.
class SortBuffer {
 public:
  static constexpr uint64_t kAllRows = UINT64_MAX;

  /// `columns` must outlive the buffer.
  SortBuffer(uint32_t width, const std::vector<plan::SortColumn>& columns)
      : columns_(columns), store_(std::make_unique<RowStore>(width)) {}

  /// Empties the buffer, which from now on needs only the first `needed_rows` rows of the order.
  /// `needed_rows` must be positive.
  void Reset(uint64_t needed_rows);
  /// Copies the rows of `batch` that may be needed.
  void Add(const types::RowBatch& batch);
  /// Frees the rows that are not needed, if there are enough of them to be worth a copy of the
  /// others.
  void Shrink();
  /// Sorts the rows, and drops those that are not needed. The first `skipped_rows` rows are the
  /// right ones, but are not in order among themselves.
  void Sort(uint64_t skipped_rows);

  /// Returns the rows. A caller that removes any must call Reset() before it adds more.
  RowStore& rows() { return *store_; }

 private:
  bool SortsBeforeBound(const types::RowBatch& batch, uint32_t row) const;

  const std::vector<plan::SortColumn>& columns_;
  std::unique_ptr<RowStore> store_;
  uint64_t needed_rows_ = kAllRows;
  const types::Value* bound_ = nullptr;  // The last row that Shrink() kept, or null.
  /// The order of the first sort column, if it has one and there is a bound.
  const types::AsciiOrder* first_order_ = nullptr;
};

}  // namespace sixfold::exec
