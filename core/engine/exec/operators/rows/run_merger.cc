#include "core/engine/exec/operators/rows/run_merger.h"

#include <algorithm>

#include "core/engine/exec/operators/rows/compare_rows.h"

namespace sixfold::exec {

void RunMerger::AddRun(std::unique_ptr<SpillFile> file) {
  runs_.push_back(std::make_unique<Run>());
  runs_.back()->file = std::move(file);
}

void RunMerger::SpillRun(RowStore* rows, Execution& execution) {
  SortRows(&rows->rows(), columns_);
  auto run = std::make_unique<SpillFile>(execution, width_);
  for (size_t i = 0; i < rows->size(); ++i) {
    rows->Prefetch(i);
    run->Append(rows->row(i));
  }
  AddRun(std::move(run));
  rows->Clear();
}

void RunMerger::Clear() {
  runs_.clear();
  heap_.clear();
}

void RunMerger::Start() {
  for (uint32_t r = 0; r < runs_.size(); r++) {
    runs_[r]->file->Rewind();
    runs_[r]->row.resize(width_);
    if (Advance(r)) heap_.push_back(r);
  }
  std::make_heap(heap_.begin(), heap_.end(), Later{this});
}

bool RunMerger::Next(RowBatch* batch, uint32_t row, uint32_t values) {
  if (heap_.empty()) return false;
  std::pop_heap(heap_.begin(), heap_.end(), Later{this});
  const uint32_t run = heap_.back();
  for (uint32_t c = 0; c < values; c++)
    batch->at(c, row) = RetainValue(runs_[run]->row[c], batch->arena());
  if (Advance(run)) {
    std::push_heap(heap_.begin(), heap_.end(), Later{this});
  } else {
    heap_.pop_back();
  }
  return true;
}

bool RunMerger::Advance(uint32_t run) {
  runs_[run]->arena.Reset();
  return runs_[run]->file->Next(runs_[run]->row.data(), &runs_[run]->arena);
}

bool RunMerger::Later::operator()(uint32_t a, uint32_t b) const {
  const int c =
      CompareRows(merger->runs_[a]->row.data(), merger->runs_[b]->row.data(), merger->columns_);
  return c != 0 ? c > 0 : a > b;
}

}  // namespace sixfold::exec
