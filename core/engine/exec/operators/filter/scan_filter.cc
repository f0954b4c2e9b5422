#include "core/engine/exec/operators/filter/scan_filter.h"

#include <algorithm>

#include "core/engine/exec/operators/filter/filter_compiler.h"
#include "core/engine/plan/optimizer_switch.h"
#include "core/engine/plan/physical/table_access.h"

namespace sixfold::exec {
namespace {

/// Presents the rows of a batch, from `first_row` on, as a chunk.
class BatchChunk final : public txn::ChunkColumns {
 public:
  BatchChunk(const RowBatch& batch, uint32_t first_slot, uint32_t first_row)
      : batch_(batch), first_slot_(first_slot), first_row_(first_row) {}
  const Value* Column(uint32_t position, txn::RowMask) override {
    return batch_.column(first_slot_ + position) + first_row_;
  }

 private:
  const RowBatch& batch_;
  const uint32_t first_slot_, first_row_;
};

}  // namespace

uint32_t ScanFilter::slot_end() const {
  return access_.slot_begin + static_cast<uint32_t>(access_.columns.size());
}

void ScanFilter::Compile(EvalContext& context) {
  if (!plan::IsOptimizerEnabled(*context.environment)) return;
  FilterCompiler compiler(access_, context);
  typed_.resize(conditions_.size());
  for (size_t i = 0; i < typed_.size(); ++i) {
    if (typed_[i] == nullptr) typed_[i] = compiler.Compile(*conditions_[i]);
  }
  size_t middle_end = typed_.size();
  while (leading_ < middle_end && typed_[leading_] != nullptr) ++leading_;
  while (middle_end > leading_ && typed_[middle_end - 1] != nullptr) --middle_end;
  middle_.assign(conditions_.data() + leading_, conditions_.data() + middle_end);
  if (!middle_.empty()) next_attempt_ *= 4;
}

txn::RowMask ScanFilter::Select(txn::ChunkColumns& columns, txn::RowMask rows) const {
  return SelectByAll(std::span(typed_).first(leading_), columns, rows);
}

void ScanFilter::ApplyTyped(std::span<const FilterPtr> filters, RowBatch* batch,
                            std::vector<uint64_t>* numbers) const {
  if (filters.empty()) return;
  const uint32_t begin = access_.slot_begin, end = slot_end();
  uint32_t kept = 0;
  for (uint32_t first = 0; first < batch->rows(); first += txn::kChunkRows) {
    BatchChunk chunk(*batch, begin, first);
    const txn::RowMask rows = txn::FirstRows(std::min(batch->rows() - first, txn::kChunkRows));
    txn::ForEachRow(SelectByAll(filters, chunk, rows), [&](uint32_t row) {
      if (kept != first + row) CopySlots(*batch, first + row, batch, kept, begin, end);
      if (numbers != nullptr) (*numbers)[kept] = (*numbers)[first + row];
      ++kept;
    });
  }
  batch->set_rows(kept);
}

void ScanFilter::Apply(bool leading_applied, EvalContext& context, RowBatch* batch,
                       std::vector<uint64_t>* numbers) const {
  const std::span<const FilterPtr> typed(typed_);
  if (!leading_applied) ApplyTyped(typed.first(leading_), batch, numbers);
  FilterBatch(typed.empty() ? conditions_ : middle_, context, batch, access_.slot_begin, slot_end(),
              numbers);
  ApplyTyped(typed.subspan(leading_ + middle_.size()), batch, numbers);
}

}  // namespace sixfold::exec
