// Implements the window operator. The input is processed in chunks (see window_input.h). For each
// pass, the chunk's rows are sorted by the pass's keys, and its calls store their results in the
// rows. A chunk in memory is updated in place; a chunk on disk is copied to a new file.
#include <deque>

#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/rows/run_merger.h"
#include "core/engine/exec/operators/window/window_function.h"
#include "core/engine/exec/operators/window/window_input.h"
#include "core/engine/plan/execution_environment.h"

namespace sixfold::exec {

namespace {

/// The minimum size of a sorted run, however small tmp_table_size is. Each run uses an open file.
constexpr uint64_t kWindowRunBytesMin = uint64_t{256} << 10;

/// Sorts `rows` with a stable external merge sort.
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
  // The values of a one-row batch are contiguous.
  for (RowBatch one(width, 1); merger.Next(&one, 0, width); one.Reset()) {
    rows->Append(one.column(0));
    if (rows->size() % types::kMaxBatchRows == 0) execution.environment().CheckInterrupted();
  }
  return rows;
}

/// Evaluates the calls of one pass over rows that are sorted by its keys.
class PassCalls {
 public:
  PassCalls(const WindowPass& pass, WindowRows rows, Execution& execution, const EvalContext* outer)
      : pass_(pass), rows_(rows), execution_(execution) {
    for (const WindowSlots& slots : pass.calls)
      functions_.emplace_back(slots, pass, rows, execution, outer);
  }

  /// Computes the results for `row` and calls `take(slot, value)` for each. Rows must be passed in
  /// order.
  template <typename Take>
  void Compute(size_t row, const Take& take) {
    if (row % types::kMaxBatchRows == 0) execution_.environment().CheckInterrupted();
    if (row == partition_.end) {
      partition_ = rows_.LeadingEqualRows({row, rows_.size()}, pass_.partition);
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
    if (unsent_.empty() && !ComputeNextChunk()) return nullptr;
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
      execution_.environment().CheckInterrupted();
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
      batch_.at(c, at) = on_disk_ == nullptr ? values[c] : RetainValue(values[c], batch_.arena());
  }

  bool ComputeNextChunk() {
    on_disk_ = nullptr;
    if (!input_.NextChunk()) return false;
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
    Arena arena;  // Holds a copy of the row, because the calls may evict its page.
    for (size_t i = 0; i < rows->size(); i++, arena.Reset()) {
      const Value* values = rows->row(i);
      for (uint32_t c = 0; c < row.size(); c++) row[c] = RetainValue(values[c], &arena);
      calls.Compute(
          i, [&](uint32_t slot, const Value& result) { row[slot] = RetainValue(result, &arena); });
      on_disk_->Append(row.data());
    }
  }

  Execution& execution_;
  std::unique_ptr<Cursor> child_;
  WindowInput input_;
  std::unique_ptr<PagedRows> on_disk_;  // The current chunk, or null if it is in input_.rows().
  RowRange unsent_;                     // The rows of the chunk that have not been returned yet.
  RowBatch batch_;
  const EvalContext* outer_ = nullptr;
  bool loaded_ = false;
};

std::unique_ptr<Cursor> MakeCursor(const plan::Window& node, Execution& execution) {
  return std::make_unique<WindowCursor>(node, execution);
}

}  // namespace sixfold::exec
