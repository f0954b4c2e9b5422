// Defines RowBatch, which holds up to `capacity` rows in column-major order. The operators of a
// query plan pull batches from their inputs. The first batch of a scan is small and later ones
// grow, so that reading a single row costs no more than necessary.
//
// The values in a batch point into the batch's arena or into memory owned by the code that filled
// it (its producer). They are valid until the next Reset() of the batch or the next call to its
// producer, whichever comes first. Use CopyValue() to retain a value for longer. Values never point
// into memory-mapped storage, because the storage read transaction that keeps such memory valid may
// end between two calls to the producer.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/types/value.h"

namespace sixfold::types {

inline constexpr uint32_t kFirstBatchRows = 8;
inline constexpr uint32_t kMaxBatchRows = 512;

class RowBatch {
 public:
  explicit RowBatch(uint32_t column_count, uint32_t capacity = kFirstBatchRows)
      : column_count_(column_count) {
    Reserve(capacity);
  }

  uint32_t column_count() const { return column_count_; }
  uint32_t capacity() const { return capacity_; }
  uint32_t rows() const { return rows_; }
  bool full() const { return rows_ == capacity_; }

  Value* column(uint32_t c) { return &values_[size_t{c} * capacity_]; }
  const Value* column(uint32_t c) const { return &values_[size_t{c} * capacity_]; }
  Value& at(uint32_t c, uint32_t row) { return values_[size_t{c} * capacity_ + row]; }
  const Value& at(uint32_t c, uint32_t row) const { return values_[size_t{c} * capacity_ + row]; }

  void set_rows(uint32_t rows) { rows_ = rows; }
  /// Appends a row and returns its index. The batch must not be full.
  uint32_t AddRow() { return rows_++; }
  /// Empties the batch and its arena.
  void Reset() {
    rows_ = 0;
    arena_.Reset();
  }
  /// Sets the capacity in rows. The batch must be empty.
  void Reserve(uint32_t capacity) {
    capacity_ = capacity;
    values_ = std::make_unique<Value[]>(size_t{column_count_} * capacity);
  }
  Arena* arena() { return &arena_; }

 private:
  uint32_t column_count_;
  uint32_t capacity_ = 0;
  uint32_t rows_ = 0;
  std::unique_ptr<Value[]> values_;  // In column-major order.
  Arena arena_;
};

}  // namespace sixfold::types
