// Compares and sorts rows by a list of sort columns.
#pragma once

#include <algorithm>
#include <vector>

#include "core/engine/plan/physical/row_nodes.h"
#include "core/engine/types/compare_values.h"

namespace sixfold::exec {

/// Returns a negative value, zero or a positive value if `a` sorts before, equal to or after `b`.
inline int CompareRows(const types::Value* a, const types::Value* b,
                       const std::vector<plan::SortColumn>& columns) {
  for (const plan::SortColumn& column : columns) {
    const int c = CompareValues(a[column.column], b[column.column], column.type);
    if (c != 0) return column.descending ? -c : c;
  }
  return 0;
}

/// Sorts `rows` by `columns`, so that at least the positions [wanted_begin, wanted_end) hold their
/// final rows. The other rows are on the correct side of these. Equal rows keep their order.
void SortRows(std::vector<types::Value*>* rows, const std::vector<plan::SortColumn>& columns,
              size_t wanted_begin = 0, size_t wanted_end = SIZE_MAX);

}  // namespace sixfold::exec
