// Implements sorting: in memory if the rows fit, and otherwise as an external merge sort.
#include "core/exec/operators/node_cursors.h"
#include "core/exec/operators/rows/compare_rows.h"
#include "core/exec/operators/rows/row_store.h"
#include "core/exec/operators/rows/run_merger.h"
#include "core/plan/session_context.h"
#include "core/txn/transaction.h"

namespace sixfold::exec {

class SortCursor final : public Cursor {
 public:
  SortCursor(const plan::Sort& op, Execution& execution)
      : op_(op),
        execution_(execution),
        child_(NewCursor(*op.child, execution)),
        store_(op.width),
        merger_(op.width, op.columns),
        batch_(op.width) {}

  void Open(const EvalContext* outer) override {
    store_.Clear();
    merger_.Clear();
    next_ = 0;
    loaded_ = sorted_ = false;
    top_ = Top(outer);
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
  static constexpr uint64_t kTopMax = 10'000;

  /// Returns LIMIT plus OFFSET if a top-N sort applies, or 0 if all rows must be sorted.
  uint64_t Top(const EvalContext* outer) {
    if (op_.limit == nullptr) return 0;
    Arena scratch;
    EvalContext context = execution_.Context(&scratch, outer);
    const uint64_t limit = ToCount(op_.limit->Eval(context));
    const uint64_t offset = op_.offset == nullptr ? 0 : ToCount(op_.offset->Eval(context));
    return limit > kTopMax || offset > kTopMax || limit + offset == 0 ? 0 : limit + offset;
  }

  bool TakeRow(uint32_t row) {
    next_++;
    if (!merger_.empty()) return merger_.Next(&batch_, row, op_.width);
    if (next_ > store_.size()) return false;
    store_.CopyTo(next_ - 1, &batch_, row);
    return true;
  }

  void SortStore() { SortRows(&store_.rows(), op_.columns); }
  void SpillRun() { merger_.SpillRun(&store_, execution_); }

  void Load() {
    loaded_ = true;
    txn::StatementWork& work = execution_.work();
    ++work.sorts;
    std::vector<Value> probe(op_.width);
    while (RowBatch* batch = child_->Next()) {
      work.sorted_rows += batch->rows();
      for (uint32_t row = 0; row < batch->rows(); row++) {
        if (top_ > 0 && sorted_ && store_.size() >= top_) {
          for (uint32_t c = 0; c < op_.width; c++) probe[c] = batch->at(c, row);
          if (CompareRows(probe.data(), store_.row(top_ - 1), op_.columns) >= 0) continue;
        }
        store_.Append(*batch, row);
      }
      if (top_ > 0 && store_.size() >= std::max<uint64_t>(2 * top_, 1024)) Shrink();
      if (top_ == 0 && store_.bytes() > execution_.SpillBytes()) SpillRun();
      execution_.session().CheckInterrupted();
    }
    if (!merger_.empty()) {
      ++work.sorts_on_disk;
      SpillRun();
      return merger_.Start();
    }
    SortStore();
    if (top_ > 0 && store_.size() > top_) store_.rows().resize(top_);
  }

  void Shrink() {
    SortStore();
    store_.rows().resize(top_);
    sorted_ = true;
  }

  const plan::Sort& op_;
  Execution& execution_;
  std::unique_ptr<Cursor> child_;
  RowStore store_;
  RunMerger merger_;
  RowBatch batch_;
  uint64_t top_ = 0;
  bool loaded_ = false, sorted_ = false;
  size_t next_ = 0;
};

std::unique_ptr<Cursor> MakeCursor(const plan::Sort& node, Execution& execution) {
  return std::make_unique<SortCursor>(node, execution);
}

}  // namespace sixfold::exec
