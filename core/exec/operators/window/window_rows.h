// What window functions work on: sorted rows, in memory or on disk, and where their inputs stand.
//
// A row is the input row, a result for each call, and then for each pass its partition keys, its
// order keys and the arguments of its calls.
#pragma once

#include <vector>

#include "core/exec/operators/rows/compare_rows.h"
#include "core/exec/operators/rows/paged_rows.h"
#include "core/exec/operators/rows/row_store.h"
#include "core/plan/physical/row_nodes.h"

namespace sixfold::exec {

/// Rows [begin, end) by their numbers.
struct RowRange {
  size_t begin = 0, end = 0;

  bool empty() const { return begin >= end; }
  size_t size() const { return empty() ? 0 : end - begin; }
  bool operator==(const RowRange&) const = default;
};

struct WindowSlots {
  const WindowCall* call = nullptr;
  uint32_t args = 0, result = 0;
};

/// Calls that follow each other and have the same keys: the rows are sorted once for all of them.
struct WindowPass {
  std::vector<plan::SortColumn> partition, order;
  std::vector<plan::SortColumn> keys;  // both
  std::vector<WindowSlots> calls;
};

/// A view; what it looks at must outlive it. Values stay as long as PagedRows::row() says.
class WindowRows {
 public:
  explicit WindowRows(RowStore& rows) : in_memory_(&rows) {}
  explicit WindowRows(PagedRows& rows) : on_disk_(&rows) {}

  size_t size() const { return in_memory_ != nullptr ? in_memory_->size() : on_disk_->size(); }
  const types::Value* operator[](size_t i) const {
    return in_memory_ != nullptr ? in_memory_->row(i) : on_disk_->row(i);
  }
  /// Where values live as long as the rows do; null: these come and go.
  Arena* arena() const { return in_memory_ != nullptr ? in_memory_->arena() : nullptr; }

  /// Those at the beginning of `within` that have the same values of the columns.
  RowRange FirstEqual(RowRange within, const std::vector<plan::SortColumn>& columns) const {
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
