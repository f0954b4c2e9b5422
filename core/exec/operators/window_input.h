// WindowInput: the rows that window functions work on, one part of them at a time.
//
// A row is the input row, then for each call its partition keys, order keys and arguments. All rows
// are one part while they fit into memory. Beyond that they are parted on disk by the expressions
// that every call partitions by, so that no partition of any call is torn. Without such an
// expression, and where it has one value, the rows stay together.
#pragma once

#include <memory>
#include <vector>

#include "core/exec/operators/hash_index.h"
#include "core/exec/operators/row_store.h"
#include "core/exec/operators/spill_file.h"

namespace sixfold::exec {

/// Where a call's inputs stand in a row.
struct WindowSlots {
  uint32_t partition = 0, order = 0, args = 0;
};

class WindowInput {
 public:
  /// `block` must outlive it; `input_width`: of the rows its windows are evaluated over.
  WindowInput(const QueryBlock& block, uint32_t input_width, Execution& execution);

  const WindowSlots& slots(size_t call) const { return slots_[call]; }
  /// Of the current part.
  RowStore& rows() { return rows_; }

  void Clear();
  /// Adds the context's row.
  void Add(EvalContext& context);
  /// After the last row was added: makes the first part, then the next, the current one. False:
  /// there is no more.
  bool NextPart();

 private:
  /// Sets slots_; the width of a row.
  uint32_t LayOut();
  void FindCommonKeys();
  void Take(const types::Value* row);
  uint64_t HashOfKeys(const types::Value* row);
  void BeginSpill();

  const QueryBlock& block_;
  const uint32_t input_width_;
  Execution& execution_;
  std::vector<WindowSlots> slots_;
  RowStore rows_;
  std::vector<types::Value> row_, key_;
  std::vector<uint32_t> key_slots_;  // of the expressions that all calls partition by
  std::unique_ptr<HashIndex> hasher_;
  Arena scratch_;
  bool is_new_ = true;  // rows_ were not the current part yet
  uint32_t depth_ = 0;
  std::shared_ptr<SpillPartitions> spilled_;
  std::vector<PendingPart> pending_;
};

}  // namespace sixfold::exec
