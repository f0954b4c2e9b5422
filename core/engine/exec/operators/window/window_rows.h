// The data that window functions operate on: sorted rows, in memory or on disk, and their layout.
//
// A stored row consists of the input row, one result slot per call and then, for each pass, its
// PARTITION BY keys, its ORDER BY keys and the arguments of its calls.
#pragma once

#include <vector>

#include "core/engine/exec/operators/rows/compare_rows.h"
#include "core/engine/exec/operators/rows/paged_rows.h"
#include "core/engine/exec/operators/rows/row_store.h"
#include "core/engine/plan/physical/row_nodes.h"

namespace sixfold::exec {

/// The half-open range [begin, end) of row numbers.
struct RowRange {
  size_t begin = 0, end = 0;

  bool empty() const { return begin >= end; }
  size_t size() const { return empty() ? 0 : end - begin; }
  bool operator==(const RowRange&) const = default;
};

/// A window function call, with the slots of its first argument and of its result.
struct WindowSlots {
  const WindowCall* call = nullptr;
  uint32_t args = 0, result = 0;
};

/// A sequence of consecutive calls that have the same keys. The rows are sorted once for all of
/// them.
struct WindowPass {
  std::vector<plan::SortColumn> partition, order;
  std::vector<plan::SortColumn> keys;  // `partition` followed by `order`.
  std::vector<WindowSlots> calls;
};

/// A non-owning view of rows in memory or on disk. The rows must outlive the view. Values read from
/// disk remain valid only as long as PagedRows::row() guarantees.
class WindowRows {
 public:
  explicit WindowRows(RowStore& rows) : in_memory_(&rows) {}
  explicit WindowRows(PagedRows& rows) : on_disk_(&rows) {}

  size_t size() const { return in_memory_ != nullptr ? in_memory_->size() : on_disk_->size(); }
  const types::Value* operator[](size_t i) const {
    return in_memory_ != nullptr ? in_memory_->row(i) : on_disk_->row(i);
  }
  /// Returns an arena that lives as long as the rows, or null if the rows are on disk.
  Arena* arena() const { return in_memory_ != nullptr ? in_memory_->arena() : nullptr; }

  /// Returns the rows at the start of `within` that equal its first row in all of `columns`.
  RowRange LeadingEqualRows(RowRange within, const std::vector<plan::SortColumn>& columns) const {
    if (columns.empty()) return within;
    RowRange equal{within.begin, within.begin + 1};
    while (equal.end < within.end &&
           CompareRows((*this)[equal.begin], (*this)[equal.end], columns) == 0)
      equal.end++;
    return equal;
  }

 private:
  RowStore* in_memory_ = nullptr;
  PagedRows* on_disk_ = nullptr;
};

}  // namespace sixfold::exec
