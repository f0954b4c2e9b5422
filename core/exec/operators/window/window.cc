// Window functions. For each pass the rows of a part are sorted by its keys, and its calls write
// their results into them: in place where the part is in memory, else from one file to the next.
#include <deque>

#include "core/exec/operators/node_cursors.h"
#include "core/exec/operators/rows/run_merger.h"
#include "core/exec/operators/window/window_function.h"
#include "core/exec/operators/window/window_input.h"
#include "core/plan/session_context.h"

namespace sixfold::exec {

namespace {

/// However small tmp_table_size is: each run is an open file.
constexpr uint64_t kWindowRunBytesMin = uint64_t{256} << 10;

/// Rows that tie keep their order.
std::unique_ptr<PagedRows> SortedOnDisk(std::unique_ptr<PagedRows> rows,
                                        const std::vector<plan::SortColumn>& keys,
                                        Execution& execution) {
  if (keys.empty()) return rows;
  const uint32_t width = rows->width();
  const uint64_t run_bytes = std::max(kWindowRunBytesMin, execution.SpillBytes());
  RunMerger merger(width, keys);
  RowStore run(width);
  for (size_t i = 0; i < rows->size(); i++) {
    if (run.bytes() > run_bytes) merger.SpillRun(&run, execution);
    run.Append(rows->row(i));
  }
  merger.SpillRun(&run, execution);
  rows = std::make_unique<PagedRows>(execution, width);
  merger.Start();
  // A batch of one row has its values side by side.
  for (RowBatch one(width, 1); merger.Next(&one, 0, width); one.Reset()) {
    rows->Append(one.column(0));
    if (rows->size() % types::kMaxBatchRows == 0) execution.session().CheckInterrupted();
  }
  return rows;
}

/// The calls of one pass over rows that are sorted for it.
class PassCalls {
 public:
  PassCalls(const WindowPass& pass, WindowRows rows, Execution& execution, const EvalContext* outer)
      : pass_(pass), rows_(rows), execution_(execution) {
    for (const WindowSlots& slots : pass.calls)
      functions_.emplace_back(slots, pass, rows, execution, outer);
  }

  /// For each row in turn; `take` gets the slot and the value of each result.
  template <typename Take>
  void Compute(size_t row, const Take& take) {
    if (row % types::kMaxBatchRows == 0) execution_.session().CheckInterrupted();
    if (row == partition_.end) {
      partition_ = rows_.FirstEqual({row, rows_.size()}, pass_.partition);
      for (WindowFunction& function : functions_) function.Begin(partition_);
    }
    auto slots = pass_.calls.begin();
    for (WindowFunction& function : functions_) take((slots++)->result, function.At(row));
  }

 private:
  const WindowPass& pass_;
  const WindowRows rows_;
  Execution& execution_;
  std::deque<WindowFunction> functions_;
  RowRange partition_;
};

}  // namespace

class WindowCursor final : public Cursor {
 public:
  WindowCursor(const plan::Window& op, Execution& execution)
      : execution_(execution),
        child_(NewCursor(*op.child, execution)),
        input_(*op.block, op.width, execution),
        batch_(op.width + static_cast<uint32_t>(op.block->windows.size())) {}

  void Open(const EvalContext* outer) override {
    outer_ = outer;
    input_.Clear();
    on_disk_ = nullptr;
    unsent_ = {};
    loaded_ = false;
    child_->Open(outer);
  }

  RowBatch* Next() override {
    if (!loaded_) Load();
    if (unsent_.empty() && !ComputeNextPart()) return nullptr;
    batch_.Reset();
    if (unsent_.begin > 0) GrowBatch(&batch_);
    while (!batch_.full() && !unsent_.empty()) Send(unsent_.begin++);
    return &batch_;
  }

 private:
  void Load() {
    loaded_ = true;
    Arena scratch;
    while (RowBatch* batch = child_->Next()) {
      execution_.session().CheckInterrupted();
      scratch.Reset();
      EvalContext context = execution_.Context(&scratch, outer_);
      context.batch = batch;
      for (context.row = 0; context.row < batch->rows(); context.row++) input_.Add(context);
    }
  }

  void Send(size_t row) {
    const uint32_t at = batch_.AddRow();
    const Value* values = on_disk_ == nullptr ? input_.rows().row(row) : on_disk_->row(row);
    for (uint32_t c = 0; c < batch_.column_count(); c++)
      batch_.at(c, at) = on_disk_ == nullptr ? values[c] : Keep(values[c], batch_.arena());
  }

  bool ComputeNextPart() {
    on_disk_ = nullptr;
    if (!input_.NextPart()) return false;
    on_disk_ = input_.TakeRowsOnDisk();
    for (const WindowPass& pass : input_.passes())
      on_disk_ == nullptr ? ComputeInMemory(pass) : ComputeOnDisk(pass);
    unsent_ = {0, on_disk_ == nullptr ? input_.rows().size() : on_disk_->size()};
    return true;
  }

  void ComputeInMemory(const WindowPass& pass) {
    RowStore& rows = input_.rows();
    if (!pass.keys.empty()) SortRows(&rows.rows(), pass.keys);
    PassCalls calls(pass, WindowRows(rows), execution_, outer_);
    for (size_t i = 0; i < rows.size(); i++)
      calls.Compute(i, [&](uint32_t slot, const Value& result) { rows.row(i)[slot] = result; });
  }

  void ComputeOnDisk(const WindowPass& pass) {
    const std::unique_ptr<PagedRows> rows =
        SortedOnDisk(std::move(on_disk_), pass.keys, execution_);
    on_disk_ = std::make_unique<PagedRows>(execution_, rows->width());
    PassCalls calls(pass, WindowRows(*rows), execution_, outer_);
    std::vector<Value> row(rows->width());
    Arena arena;  // the calls read other rows, which may push any page out
    for (size_t i = 0; i < rows->size(); i++, arena.Reset()) {
      const Value* values = rows->row(i);
      for (uint32_t c = 0; c < row.size(); c++) row[c] = Keep(values[c], &arena);
      calls.Compute(i,
                    [&](uint32_t slot, const Value& result) { row[slot] = Keep(result, &arena); });
      on_disk_->Append(row.data());
    }
  }

  Execution& execution_;
  std::unique_ptr<Cursor> child_;
  WindowInput input_;
  std::unique_ptr<PagedRows> on_disk_;  // the current part; null: it is input_.rows()
  RowRange unsent_;                     // of it
  RowBatch batch_;
  const EvalContext* outer_ = nullptr;
  bool loaded_ = false;
};

std::unique_ptr<Cursor> MakeCursor(const plan::Window& node, Execution& execution) {
  return std::make_unique<WindowCursor>(node, execution);
}

}  // namespace sixfold::exec
