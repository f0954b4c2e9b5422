// Buffers the input of the window operator and spills it to disk if necessary.
#pragma once

#include <memory>
#include <vector>

#include "core/engine/exec/operators/rows/hash_index.h"
#include "core/engine/exec/operators/window/window_rows.h"

namespace sixfold::exec {

/// Collects the input rows and provides them one chunk at a time. A chunk always contains complete
/// window partitions.
///
/// If all rows fit in memory, they form a single chunk. Otherwise they are split on disk by the
/// hash of the PARTITION BY expressions that all calls have in common. If there is no such
/// expression, or it has few distinct values, a chunk can be too large for memory and is then
/// processed on disk.
class WindowInput {
 public:
  /// `block` must outlive this object. `input_width` is the number of slots in an input row.
  WindowInput(const QueryBlock& block, uint32_t input_width, Execution& execution);

  const std::vector<WindowPass>& passes() const { return passes_; }
  /// Returns the rows of the current chunk. The store is empty if the chunk is on disk.
  RowStore& rows() { return rows_; }
  /// Transfers the current chunk to the caller if it is on disk. Returns null if it is in memory.
  std::unique_ptr<PagedRows> TakeRowsOnDisk() { return std::move(on_disk_); }

  void Clear();
  /// Evaluates the keys and arguments for the current row of `context`, and stores them with the
  /// row.
  void Add(EvalContext& context);
  /// Advances to the first or next chunk. Call this after the last row has been added. Returns
  /// false if no chunks remain.
  bool NextChunk();

 private:
  /// Sets `passes_` and `inputs_`, and returns the width of a stored row.
  uint32_t LayOut();
  void FindCommonKeys();
  void Take(const types::Value* row);
  uint64_t HashOfKeys(const types::Value* row);
  void BeginSpill();
  void MoveToDisk();

  const QueryBlock& block_;
  const uint32_t input_width_;
  Execution& execution_;
  std::vector<WindowPass> passes_;
  /// The keys and arguments, in the order in which they end a stored row.
  std::vector<Expression*> inputs_;
  RowStore rows_;
  std::unique_ptr<PagedRows> on_disk_;
  std::vector<types::Value> row_, key_;
  /// The slots of the PARTITION BY expressions that all calls share.
  std::vector<uint32_t> key_slots_;
  std::unique_ptr<HashIndex> hasher_;
  bool is_new_ = true;  // True until the first call of NextChunk().
  uint32_t depth_ = 0;
  std::shared_ptr<SpillPartitions> spilled_;
  std::vector<PendingPart> pending_;
};

}  // namespace sixfold::exec
