// The interface through which a scan tests rows before it decodes all their columns.
//
// A scan works on chunks of up to 64 consecutive rows, so that a set of rows is one machine word
// and the stored rows stay in the processor's cache from the first column to the last.
#pragma once

#include <bit>
#include <cstdint>

#include "core/engine/types/value.h"

namespace sixfold::txn {

inline constexpr uint32_t kChunkRows = 64;

/// A set of the rows of a chunk. Bit i stands for row i.
using RowMask = uint64_t;

/// Returns the set of the first `count` rows. `count` must be between 1 and kChunkRows.
inline RowMask FirstRows(size_t count) { return ~RowMask{0} >> (kChunkRows - count); }

/// Calls `visit` with the number of each row of `rows`, in ascending order.
template <typename Visit>
void ForEachRow(RowMask rows, Visit&& visit) {
  for (; rows != 0; rows &= rows - 1) visit(static_cast<uint32_t>(std::countr_zero(rows)));
}

/// Provides the values of a chunk, one column at a time.
class ChunkColumns {
 public:
  /// Returns an array, indexed by row, that holds at least the values of `rows` in the column at
  /// `position` of ScanRequest::columns. It is valid until the filter returns.
  virtual const types::Value* Column(uint32_t position, RowMask rows) = 0;

 protected:
  ~ChunkColumns() = default;
};

/// A condition on rows that has no side effects and raises no warnings.
class ChunkFilter {
 public:
  virtual ~ChunkFilter() = default;
  /// Returns those of `rows` for which the condition is true.
  virtual RowMask Select(ChunkColumns& columns, RowMask rows) const = 0;
};

}  // namespace sixfold::txn
