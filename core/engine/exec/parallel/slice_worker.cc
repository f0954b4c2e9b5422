#include "core/engine/exec/parallel/slice_worker.h"

#include "core/engine/plan/query/plan_memory.h"

namespace sixfold::exec {
namespace {

/// Removes the work that the session's thread also counts, because it has the same operators.
void RemoveRepeatedWork(uint64_t output_rows, txn::StatementWork* work) {
  work->range_scans = work->range_joins = work->full_joins = 0;
  work->internal_tables = work->sorts = 0;
  work->sorted_rows -= std::min(work->sorted_rows, output_rows);
}

}  // namespace

SliceWorker::SliceWorker(const SliceTask& task, Execution& client,
                         const std::atomic<bool>& canceled)
    : task_(task),
      environment_(client.session(), canceled),
      execution_(environment_, client.subqueries(), client.parameters(),
                 task.memory->constant_count, task.memory->state_count) {}

SliceOutcome SliceWorker::Run(const Slice& slice, uint64_t max_bytes,
                              SliceOutput* output) noexcept {
  SliceOutcome outcome = SliceOutcome::kFailed;
  try {
    const WorkMonitorScope monitor(&environment_);
    outcome = Compute(slice, max_bytes, output);
  } catch (const std::exception&) {
    // The session's thread repeats the slice, and reports the error if it occurs again.
  }
  if (environment_.diagnostics().total() > 0) outcome = SliceOutcome::kFailed;
  if (outcome != SliceOutcome::kDone) {
    // The session's thread may need this memory to repeat the slice.
    cursor_.reset();
    *output = SliceOutput();
  }
  environment_.ReleaseViews();
  output->work = environment_.TakeWork();
  RemoveRepeatedWork(output->rows(), &output->work.counters);
  return outcome;
}

SliceOutcome SliceWorker::Compute(const Slice& slice, uint64_t max_bytes, SliceOutput* output) {
  output->Clear();
  if (!cursor_) cursor_.emplace(*task_.fragment, *task_.root, execution_);
  if (!cursor_->accepts_slices()) return SliceOutcome::kFailed;
  cursor_->Open(slice, nullptr);
  while (const RowBatch* batch = cursor_->Next()) {
    output->Append(*batch, task_.slots);
    if (output->bytes() > max_bytes) return SliceOutcome::kTooLarge;
  }
  environment_.transaction().EndStatement();  // This throws if a page could not be read.
  environment_.transaction().BeginStatement();
  return SliceOutcome::kDone;
}

}  // namespace sixfold::exec
