// Implements sorting: in memory if the rows fit, and otherwise as an external merge sort.
#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/rows/run_merger.h"
#include "core/engine/exec/operators/rows/sort_buffer.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::exec {

class SortCursor final : public Cursor {
 public:
  SortCursor(const plan::Sort& op, Execution& execution)
      : op_(op),
        execution_(execution),
        child_(NewCursor(*op.child, execution)),
        buffer_(op.width, op.columns),
        merger_(op.width, op.columns),
        batch_(op.width) {}

  void Open(const EvalContext* outer) override {
    EvaluateLimit(outer);
    buffer_.Reset(needed_rows_);
    merger_.Clear();
    next_ = 0;
    loaded_ = false;
    child_->Open(outer);
  }

  RowBatch* Next() override {
    if (!loaded_) Load();
    batch_.Reset();
    if (next_ > 0) GrowBatch(&batch_);
    uint32_t rows = 0;
    while (rows < batch_.capacity() && TakeRow(rows)) rows++;
    if (rows == 0) return nullptr;
    batch_.set_rows(rows);
    return &batch_;
  }

 private:
  /// A sort that needs at most this many rows never spills.
  static constexpr uint64_t kMaxUnspilledRows = 20'000;

  void EvaluateLimit(const EvalContext* outer) {
    needed_rows_ = SortBuffer::kAllRows;
    skipped_rows_ = 0;
    if (op_.limit == nullptr) return;
    Arena scratch;
    EvalContext context = execution_.Context(&scratch, outer);
    const uint64_t limit = ToCount(op_.limit->Eval(context));
    if (op_.offset != nullptr) skipped_rows_ = ToCount(op_.offset->Eval(context));
    if (limit > 0 && limit < SortBuffer::kAllRows - skipped_rows_)
      needed_rows_ = limit + skipped_rows_;
  }

  bool TakeRow(uint32_t row) {
    next_++;
    if (!merger_.empty()) return merger_.Next(&batch_, row, op_.width);
    const RowStore& rows = buffer_.rows();
    if (next_ > rows.size()) return false;
    rows.Prefetch(next_ - 1);
    rows.CopyTo(next_ - 1, &batch_, row);
    return true;
  }

  bool IsOverMemoryLimit() {
    return needed_rows_ > kMaxUnspilledRows && buffer_.rows().bytes() > execution_.SpillBytes();
  }

  void SpillRun() {
    merger_.SpillRun(&buffer_.rows(), execution_);
    buffer_.Reset(needed_rows_);
  }

  void Load() {
    loaded_ = true;
    txn::StatementWork& work = execution_.work();
    ++work.sorts;
    while (RowBatch* batch = child_->Next()) {
      work.sorted_rows += batch->rows();
      buffer_.Add(*batch);
      if (IsOverMemoryLimit()) buffer_.Shrink();
      if (IsOverMemoryLimit()) SpillRun();
      execution_.environment().CheckInterrupted();
    }
    if (merger_.empty()) return buffer_.Sort(skipped_rows_);
    ++work.sorts_on_disk;
    SpillRun();
    merger_.Start();
  }

  const plan::Sort& op_;
  Execution& execution_;
  std::unique_ptr<Cursor> child_;
  SortBuffer buffer_;
  RunMerger merger_;
  RowBatch batch_;
  uint64_t needed_rows_ = SortBuffer::kAllRows;  // LIMIT plus OFFSET.
  uint64_t skipped_rows_ = 0;  // OFFSET. The Limit node discards these rows, in whatever order.
  bool loaded_ = false;
  size_t next_ = 0;
};

std::unique_ptr<Cursor> MakeCursor(const plan::Sort& node, Execution& execution) {
  return std::make_unique<SortCursor>(node, execution);
}

}  // namespace sixfold::exec
