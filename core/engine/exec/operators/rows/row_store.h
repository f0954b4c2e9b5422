// In-memory row storage for sorts, hash joins, window functions and materialized tables.
#pragma once

#include <vector>

#include "core/base/arena.h"
#include "core/base/work_monitor.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/row_batch.h"

namespace sixfold::exec {

/// A list of rows that owns deep copies of their values, so that they outlive their source batches.
class RowStore {
 public:
  explicit RowStore(uint32_t width) : width_(width) {}
  RowStore(const RowStore&) = delete;
  RowStore& operator=(const RowStore&) = delete;

  uint32_t width() const { return width_; }
  size_t size() const { return rows_.size(); }
  bool empty() const { return rows_.empty(); }
  types::Value* row(size_t i) { return rows_[i]; }
  const types::Value* row(size_t i) const { return rows_[i]; }
  std::vector<types::Value*>& rows() { return rows_; }
  Arena* arena() { return &arena_; }
  /// Returns the approximate size of the rows in bytes. Operators use it to decide when to spill.
  uint64_t bytes() const { return charged_; }

  /// Appends a copy of columns [begin, begin + width()) of a batch row, and returns the copy.
  types::Value* Append(const types::RowBatch& batch, uint32_t row, uint32_t begin = 0) {
    types::Value* values = NewRow();
    for (uint32_t c = 0; c < width_; c++) values[c] = CopyAndCharge(batch.at(begin + c, row));
    rows_.push_back(values);
    return values;
  }
  /// Appends a copy of the width() values at `from`, and returns the copy.
  types::Value* Append(const types::Value* from) {
    types::Value* values = NewRow();
    for (uint32_t c = 0; c < width_; c++) values[c] = CopyAndCharge(from[c]);
    rows_.push_back(values);
    return values;
  }
  /// Starts to load a row that follows row `i` into the processor's cache. It speeds up a pass over
  /// sorted rows, which are scattered in memory.
  void Prefetch(size_t i) const {
    constexpr size_t kRowsAhead = 12, kCacheLineBytes = 64;
    if (i + kRowsAhead >= rows_.size()) return;
    const auto address = reinterpret_cast<uintptr_t>(rows_[i + kRowsAhead]);
    __builtin_prefetch(reinterpret_cast<const void*>(address));
    __builtin_prefetch(reinterpret_cast<const void*>(address + kCacheLineBytes));
  }
  void Clear() {
    rows_.clear();
    arena_.Reset();
    charged_ = 0;
  }
  /// Copies row `i` into row `to_row` of `batch`, starting at column `begin`. The copies refer to
  /// string data in this store.
  void CopyTo(size_t i, types::RowBatch* batch, uint32_t to_row, uint32_t begin = 0) const {
    for (uint32_t c = 0; c < width_; c++) batch->at(begin + c, to_row) = rows_[i][c];
  }

 private:
  types::Value* NewRow() {
    const size_t bytes = sizeof(types::Value) * width_;
    Charge(bytes + sizeof(types::Value*));
    return static_cast<types::Value*>(
        arena_.Allocate(bytes == 0 ? 1 : bytes, alignof(types::Value)));
  }
  types::Value CopyAndCharge(const types::Value& value) {
    if (!HasBytes(value)) return value;
    Charge(value.kind() == types::ValueKind::kDecimal ? 56 : value.bytes().size());
    return types::CopyValue(value, &arena_);
  }
  void Charge(size_t bytes) {
    CountWork();
    charged_ += bytes;
  }

  uint32_t width_;
  uint64_t charged_ = 0;
  Arena arena_;
  std::vector<types::Value*> rows_;
};

}  // namespace sixfold::exec
