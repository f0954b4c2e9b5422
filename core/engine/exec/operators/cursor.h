// The iterator interface of the query operators, and functions for working with row batches.
//
// Each cursor pulls batches of rows from the cursors of its plan node's children. A slot is one
// column position in the rows of a batch (see core/engine/plan/physical/plan_node.h). A cursor tree
// is used by one thread.
#pragma once

#include <memory>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/types/row_batch.h"

namespace sixfold::exec {

using types::RowBatch;
using types::Value;

/// The run-time state of one plan node.
class Cursor {
 public:
  virtual ~Cursor() = default;
  /// Starts or restarts the iteration. `outer` is the current row of the enclosing query block, or
  /// null at the top level.
  virtual void Open(const EvalContext* outer) = 0;
  /// Returns the next batch, which is never empty, or null at the end. The cursor owns the batch.
  /// The caller may modify its values, which remain valid until the next call.
  virtual RowBatch* Next() = 0;
};

/// Creates the cursor tree for `node` and its descendants. `node` and `execution` must outlive the
/// result.
std::unique_ptr<Cursor> NewCursor(const PlanNode& node, Execution& execution);

/// Returns the capacity for the next batch: four times `capacity`, up to kMaxBatchRows. Starting
/// small returns the first rows quickly, while long scans still use full batches.
inline uint32_t NextBatchCapacity(uint32_t capacity) {
  return capacity >= types::kMaxBatchRows      ? types::kMaxBatchRows
         : capacity * 4 > types::kMaxBatchRows ? types::kMaxBatchRows
                                               : capacity * 4;
}

/// Enlarges an empty batch to NextBatchCapacity().
inline void GrowBatch(RowBatch* batch) {
  const uint32_t capacity = NextBatchCapacity(batch->capacity());
  if (capacity != batch->capacity()) batch->Reserve(capacity);
}

/// Copies slots [begin, end) of one row. The copies refer to the same string data as the source.
inline void CopySlots(const RowBatch& from, uint32_t from_row, RowBatch* to, uint32_t to_row,
                      uint32_t begin, uint32_t end) {
  for (uint32_t s = begin; s < end; s++) to->at(s, to_row) = from.at(s, from_row);
}

/// Copies slots [begin, end) of one row, including their string data, into the arena of `to`.
void DeepCopySlots(const RowBatch& from, uint32_t from_row, RowBatch* to, uint32_t to_row,
                   uint32_t begin, uint32_t end);

/// Removes the rows for which any filter is not true, by compacting slots [begin, end) of the
/// batch. If `numbers` is not null, it has one element per row and is compacted too.
void FilterBatch(const std::vector<Expression*>& filters, EvalContext& context, RowBatch* batch,
                 uint32_t begin, uint32_t end, std::vector<uint64_t>* numbers = nullptr);

}  // namespace sixfold::exec
