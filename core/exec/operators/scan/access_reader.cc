#include "core/exec/operators/scan/access_reader.h"

#include "core/base/work_monitor.h"
#include "core/exec/functions/fulltext/match_rows.h"
#include "core/exec/operators/scan/partition_pruning.h"
#include "core/plan/session_context.h"
#include "core/txn/table/table_reader.h"

namespace sixfold::exec {

AccessReader::AccessReader(const TableAccess& access, Execution& execution)
    : access_(access), reader_(execution.session().transaction().NewReader(access.table)) {
  if (access.path.unique_point) key_.resize(access.path.parts.size());
  if (access.path.group_ends)
    one_row_ = std::make_unique<RowBatch>(static_cast<uint32_t>(access.columns.size()), 1);
  if (!access.stores.empty()) reader_->SelectStores(access.stores);
  if (execution.sliced_scan.access == &access)
    slice_ = std::exchange(execution.sliced_scan, {}).current;
}

AccessReader::~AccessReader() = default;

void AccessReader::Open(EvalContext& context) {
  arena_.Reset();
  range_open_ = false;
  next_range_ = 0;
  returned_rows_.clear();
  EvalContext own = context;
  own.arena = &arena_;
  if (access_.path.unique_point) {
    point_ = EvaluatePoint(access_.path, own, &arena_, key_.data());
    if (point_ != PointState::kRanges) return;
  }
  if (access_.path.match != nullptr) {
    rows_ = RowsToMatch(access_, own);
    ranges_.assign(1, {});
    return;
  }
  EvaluateRanges(access_.path, own, &arena_, &ranges_);
  if (!access_.path.partition_parts.empty())
    reader_->SelectStores(StoresToRead(access_, own, &arena_));
  if (access_.path.backward) std::reverse(ranges_.begin(), ranges_.end());
}

bool AccessReader::OpenNextRange() {
  if (next_range_ >= ranges_.size()) return false;
  const KeyRange& range = ranges_[next_range_++];
  OpenRange(range.Lower(), range.Upper(), access_.path.backward);
  range_open_ = true;
  return true;
}

void AccessReader::OpenRange(const txn::KeyBound& lower, const txn::KeyBound& upper,
                             bool backward) {
  txn::ScanRequest request;
  request.rows = rows_;
  if (access_.path.repeats_rows) request.returned_keys = &returned_rows_;
  request.index = access_.path.index;
  request.backward = backward;
  request.ordered = access_.path.ordered;
  request.columns = access_.columns;
  request.lock = access_.lock;
  request.wait = access_.wait;
  if (worth_waiting_) request.semi_consistent_filter = &worth_waiting_;
  if (slice_ != nullptr) request.slice = *slice_;
  request.lower = lower;
  request.upper = upper;
  reader_->Open(request);
}

bool AccessReader::NextPoint(RowBatch* batch) {
  if (point_ == PointState::kNoRow) return false;
  point_ = PointState::kNoRow;
  std::array<Value, 64> few;
  std::vector<Value> many;
  Value* row = few.data();
  if (access_.columns.size() > few.size()) {
    many.resize(access_.columns.size());
    row = many.data();
  }
  if (!reader_->Get(access_.path.index, key_, access_.columns, access_.lock, access_.wait, row,
                    batch->arena()))
    return false;
  for (uint32_t c = 0; c < access_.columns.size(); c++) batch->at(c, 0) = row[c];
  batch->set_rows(1);
  return true;
}

bool AccessReader::Next(RowBatch* batch) {
  filtered_ = false;
  if (point_ != PointState::kRanges) return NextPoint(batch);
  if (access_.path.group_ends) return NextGroupEnds(batch);
  while (true) {
    if (!range_open_ && !OpenNextRange()) return false;
    filtered_ = filter_ != nullptr && reader_->PushDown(*filter_);
    if (reader_->Next(batch)) {
      CountWork();
      return true;
    }
    range_open_ = false;
  }
}

}  // namespace sixfold::exec
