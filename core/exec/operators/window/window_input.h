// WindowInput: the rows that window functions work on, one part of them at a time.
//
// All rows are one part while they fit into memory. Beyond that they are parted on disk by the
// expressions that every call partitions by, so that no partition of any call is torn. Without such
// an expression, and where it has few values, a part that is too large stays on disk.
#pragma once

#include <memory>
#include <vector>

#include "core/exec/operators/rows/hash_index.h"
#include "core/exec/operators/window/window_rows.h"

namespace sixfold::exec {

class WindowInput {
 public:
  /// `block` must outlive it; `input_width`: of the rows its windows are evaluated over.
  WindowInput(const QueryBlock& block, uint32_t input_width, Execution& execution);

  const std::vector<WindowPass>& passes() const { return passes_; }
  /// Of the current part, unless it is on disk.
  RowStore& rows() { return rows_; }
  /// The current part; null: it is in memory.
  std::unique_ptr<PagedRows> TakeRowsOnDisk() { return std::move(on_disk_); }

  void Clear();
  /// Adds the context's row.
  void Add(EvalContext& context);
  /// After the last row was added: makes the first part, then the next, the current one. False:
  /// there is no more.
  bool NextPart();

 private:
  /// Sets passes_ and inputs_; the width of a row.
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
  std::vector<Expression*> inputs_;  // keys and arguments, as they end a row
  RowStore rows_;
  std::unique_ptr<PagedRows> on_disk_;
  std::vector<types::Value> row_, key_;
  std::vector<uint32_t> key_slots_;  // of the expressions that all calls partition by
  std::unique_ptr<HashIndex> hasher_;
  bool is_new_ = true;  // rows_ were not the current part yet
  uint32_t depth_ = 0;
  std::shared_ptr<SpillPartitions> spilled_;
  std::vector<PendingPart> pending_;
};

}  // namespace sixfold::exec
