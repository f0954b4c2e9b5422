#include "core/engine/exec/parallel/sliced_cursor.h"

#include <absl/cleanup/cleanup.h>

#include <algorithm>

namespace sixfold::exec {
namespace {

/// Stands in for the input of a fragment, and returns the rows of the current slice.
class InputSliceCursor final : public Cursor {
 public:
  InputSliceCursor(const Slice& slice, const SlotRange& slots, Cursor* whole_input)
      : slice_(slice), slot_begin_(slots.begin), whole_input_(whole_input), batch_(slots.width) {}

  void Open(const EvalContext* outer) override {
    next_ = slice_.begin;
    if (slice_.rows == nullptr) whole_input_->Open(outer);
  }

  RowBatch* Next() override {
    if (slice_.rows == nullptr) return whole_input_->Next();
    const size_t rows = std::min<size_t>(slice_.end - next_, types::kMaxBatchRows);
    if (rows == 0) return nullptr;
    batch_.Reset();
    if (batch_.capacity() < rows) batch_.Reserve(types::kMaxBatchRows);
    while (batch_.rows() < rows)
      slice_.rows->CopyTo(next_++, &batch_, batch_.AddRow(), slot_begin_);
    return &batch_;
  }

 private:
  const Slice& slice_;
  const uint32_t slot_begin_;
  Cursor* const whole_input_;
  RowBatch batch_;
  size_t next_ = 0;
};

}  // namespace

SlicedCursor::SlicedCursor(const Fragment& fragment, const PlanNode& root, Execution& execution,
                           Cursor* whole_input)
    : fragment_(fragment), whole_input_(whole_input) {
  const CursorFactoryScope factory(execution, this);
  const absl::Cleanup reset = [&] { execution.sliced_scan = {}; };
  if (fragment.scan != nullptr) execution.sliced_scan = {&fragment.scan->access, &slice_.keys};
  cursor_ = NewCursor(root, execution);
  if (fragment.scan != nullptr) accepts_slices_ = execution.sliced_scan.access == nullptr;
}

std::unique_ptr<Cursor> SlicedCursor::Make(const PlanNode& node, Execution&) {
  if (&node != fragment_.input) return nullptr;
  accepts_slices_ = true;
  return std::make_unique<InputSliceCursor>(slice_, fragment_.input_slots, whole_input_);
}

}  // namespace sixfold::exec
