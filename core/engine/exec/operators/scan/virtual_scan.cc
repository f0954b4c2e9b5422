#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/rows/row_store.h"
#include "core/engine/exec/operators/scan/scan_cursor.h"
#include "core/engine/plan/expression/quiet_evaluation.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/plan/virtual_table.h"

namespace sixfold::exec {

class VirtualScanCursor final : public ScanCursor {
 public:
  VirtualScanCursor(const plan::VirtualScan& op, Execution& execution)
      : ScanCursor(op.output, execution),
        op_(op),
        rows_(static_cast<uint32_t>(op.output.columns.size())) {}

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    next_ = 0;
    rows_.Clear();
    std::vector<plan::VirtualScanHint> hints;
    EvalContext context = execution_.Context(&scratch_, outer);
    for (const plan::VirtualScan::Hint& hint : op_.hints) {
      const Value value = hint.value->Eval(context);
      if (value.is_string()) hints.push_back({hint.column, value.bytes()});
    }
    for (const plan::VirtualScan::Hint& filter : op_.column_filters)
      hints.push_back({.column = filter.column,
                       .accepts = std::bind_front(&VirtualScanCursor::Accepts, this, filter)});
    std::vector<Value> wanted(output_.columns.size() + 1);
    op_.table->Fill(execution_.session(), hints, output_.columns, [&](std::span<const Value> row) {
      for (uint32_t c = 0; c < output_.columns.size(); c++) wanted[c] = row[output_.columns[c]];
      rows_.Append(wanted.data());
    });
  }

  RowBatch* Next() override {
    while (next_ < rows_.size()) {
      batch_.Reset();
      if (next_ > 0) GrowBatch(&batch_);
      uint32_t rows = 0;
      while (rows < batch_.capacity() && next_ < rows_.size()) {
        rows_.CopyTo(next_++, &batch_, rows++, output_.slot_begin);
      }
      batch_.set_rows(rows);
      if (FilterRows()) return &batch_;
    }
    return nullptr;
  }

 private:
  /// Tests a value of the column of `filter`. The real evaluation reports any warning or error.
  bool Accepts(const plan::VirtualScan::Hint& filter, std::string_view text) {
    const auto position =
        std::ranges::lower_bound(output_.columns, filter.column) - output_.columns.begin();
    batch_.Reset();
    batch_.at(output_.slot_begin + static_cast<uint32_t>(position), batch_.AddRow()) =
        Value::String(text);
    EvalContext context = execution_.Context(batch_.arena(), outer_);
    context.batch = &batch_;
    bool accepts = true;
    EvaluateQuietly(execution_.environment(),
                    [&] { accepts = IsTrue(filter.value->Eval(context)); });
    return accepts;
  }

  const plan::VirtualScan& op_;
  RowStore rows_;
  size_t next_ = 0;
};

std::unique_ptr<Cursor> MakeCursor(const plan::VirtualScan& node, Execution& execution) {
  return std::make_unique<VirtualScanCursor>(node, execution);
}

}  // namespace sixfold::exec
