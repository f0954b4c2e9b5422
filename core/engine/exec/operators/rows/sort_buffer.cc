#include "core/engine/exec/operators/rows/sort_buffer.h"

#include "core/engine/exec/operators/rows/compare_rows.h"
#include "core/engine/types/text/ascii_order.h"

namespace sixfold::exec {

void SortBuffer::Reset(uint64_t needed_rows) {
  store_->Clear();
  needed_rows_ = needed_rows;
  bound_ = nullptr;
}

bool SortBuffer::SortsBeforeBound(const types::RowBatch& batch, uint32_t row) const {
  const types::AsciiOrder* ascii = first_order_;
  for (const plan::SortColumn& column : columns_) {
    const types::Value &value = batch.at(column.column, row), &bound = bound_[column.column];
    const int order = ascii != nullptr && value.is_string() && bound.is_string()
                          ? ascii->Compare(value.bytes(), bound.bytes())
                          : CompareValues(value, bound, column.type);
    if (order != 0) return (order < 0) != column.descending;
    ascii = nullptr;
  }
  return false;
}

void SortBuffer::Add(const types::RowBatch& batch) {
  constexpr size_t kMinShrinkRows = 512;
  for (uint32_t row = 0; row < batch.rows(); ++row) {
    if (bound_ == nullptr || SortsBeforeBound(batch, row)) store_->Append(batch, row);
  }
  if (store_->size() >= kMinShrinkRows && store_->size() / 2 >= needed_rows_) Shrink();
}

void SortBuffer::Shrink() {
  if (store_->size() <= needed_rows_ || store_->size() - needed_rows_ < needed_rows_ / 4) return;
  Sort(needed_rows_ - 1);
  auto kept = std::make_unique<RowStore>(store_->width());
  kept->rows().reserve(store_->rows().capacity());
  for (size_t i = 0; i < store_->size(); ++i) {
    store_->Prefetch(i);
    kept->Append(store_->row(i));
  }
  store_ = std::move(kept);
  bound_ = store_->rows().back();
  if (columns_.empty()) return;
  const types::DataType& first = columns_.front().type;
  if (first.IsString() && first.collation != nullptr)
    first_order_ = types::AsciiOrder::Of(*first.collation);
}

void SortBuffer::Sort(uint64_t skipped_rows) {
  SortRows(&store_->rows(), columns_, skipped_rows, needed_rows_);
  if (store_->size() > needed_rows_) store_->rows().resize(needed_rows_);
}

}  // namespace sixfold::exec
