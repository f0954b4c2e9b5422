#include "core/engine/exec/parallel/slice_output.h"

#include <algorithm>

#include "core/engine/types/compare_values.h"

namespace sixfold::exec {

void SliceWork::AddTo(txn::StatementWork* statement,
                      std::vector<txn::TableUse>* statement_uses) const {
  statement->Add(counters);
  if (statement_uses == nullptr) return;
  for (const txn::TableUse& use : uses) txn::UseOf(statement_uses, use.table, use.index).Add(use);
}

void SliceOutput::Append(const RowBatch& from, const SlotRange& slots) {
  const uint32_t rows = from.rows();
  RowBatch& to = BatchWithRoom(rows, slots.width);
  const size_t arena_bytes = to.arena()->bytes_allocated();
  for (uint32_t slot = slots.begin; slot < slots.end; ++slot) {
    std::transform(from.column(slot), from.column(slot) + rows, to.column(slot) + to.rows(),
                   [&](const Value& v) { return HasBytes(v) ? CopyValue(v, to.arena()) : v; });
  }
  to.set_rows(to.rows() + rows);
  rows_ += rows;
  bytes_ += to.arena()->bytes_allocated() - arena_bytes;
}

RowBatch& SliceOutput::BatchWithRoom(uint32_t rows, uint32_t width) {
  uint32_t capacity = rows;
  if (used_ > 0) {
    RowBatch& last = *batches_[used_ - 1];
    if (last.capacity() - last.rows() >= rows) return last;
    capacity = std::max(rows, NextBatchCapacity(last.capacity()));
  }
  if (used_ == batches_.size()) batches_.push_back(std::make_unique<RowBatch>(width, capacity));
  RowBatch& batch = *batches_[used_++];
  batch.Reset();
  if (batch.capacity() < capacity) batch.Reserve(capacity);
  bytes_ += uint64_t{batch.capacity()} * width * sizeof(Value) + batch.arena()->bytes_allocated();
  return batch;
}

}  // namespace sixfold::exec
