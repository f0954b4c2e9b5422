#include "core/engine/exec/operators/scan/derived_rows.h"

#include "core/engine/txn/transaction.h"

namespace sixfold::exec {

DerivedRows::Reader::Reader(DerivedRows& rows) : in_memory_(&rows.in_memory_) {
  if (rows.on_disk_ == nullptr) return;
  on_disk_.emplace(*rows.on_disk_);
  row_.resize(in_memory_->width() + 1);  // The extra element keeps data() non-null at width 0.
}

const types::Value* DerivedRows::Reader::NextFromDisk(Arena* arena) {
  return on_disk_ && on_disk_->Next(row_.data(), arena) ? row_.data() : nullptr;
}

void DerivedRows::Append(const types::RowBatch& batch) {
  if (on_disk_ == nullptr && in_memory_.bytes() > execution_.SpillBytes()) {
    ++execution_.work().internal_tables_on_disk;
    on_disk_ = std::make_unique<SpillFile>(execution_, in_memory_.width());
  }
  for (uint32_t row = 0; row < batch.rows(); row++) {
    if (on_disk_ == nullptr) {
      in_memory_.Append(batch, row);
    } else {
      on_disk_->Append(batch, row);
    }
  }
}

void DerivedRows::Clear() {
  in_memory_.Clear();
  on_disk_ = nullptr;
}

}  // namespace sixfold::exec
