#include "core/engine/exec/operators/scan/access_reader.h"

#include "core/base/work_monitor.h"
#include "core/engine/exec/functions/fulltext/match_rows.h"
#include "core/engine/exec/operators/scan/group_reader.h"
#include "core/engine/exec/operators/scan/index_merge_reader.h"
#include "core/engine/exec/operators/scan/partition_pruning.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/txn/table/table_reader.h"
#include "core/engine/types/compare_values.h"

namespace sixfold::exec {

namespace {

/// Returns true if every key part of `path` must equal a column, as in the lookups of a join or of
/// a correlated subquery. Evaluating such a bound has no side effects.
bool IsEqualityWithColumns(const AccessPath& path) {
  const auto equals_column = [](const KeyPartAccess& part) {
    if (!part.single_value || part.prefix_length != 0) return false;
    const IntervalSpec& spec = part.predicates[0][0];
    const auto* column = dynamic_cast<const ColumnExpr*>(spec.lower);
    if (column == nullptr || spec.null_safe || spec.elements != nullptr) return false;
    // The conversion from a type of another kind could raise a warning.
    const types::DataType& type = column->type();
    return type.id == part.type.id || (type.IsInteger() && part.type.IsInteger());
  };
  return !path.unique_point && !path.parts.empty() && path.partition_parts.empty() &&
         path.ReadsRanges() && path.alternatives.empty() &&
         std::ranges::all_of(path.parts, equals_column);
}

}  // namespace

AccessReader::AccessReader(const TableAccess& access, Execution& execution)
    : access_(access),
      execution_(execution),
      reader_(execution.instance().transaction().NewReader(access.table)),
      is_equality_(IsEqualityWithColumns(access.path)) {
  if (access.path.unique_point || is_equality_) key_.resize(access.path.parts.size());
  if (access.path.groups) groups_ = std::make_unique<GroupReader>(access, *reader_, row_test_);
  if (!access.stores.empty()) reader_->SelectStores(access.stores);
  if (execution.sliced_scan.access == &access)
    slice_ = std::exchange(execution.sliced_scan, {}).current;
}

AccessReader::~AccessReader() = default;

void AccessReader::Open(EvalContext& context) {
  ++reads_;
  if (!access_.branches.empty()) {
    if (merge_ == nullptr) merge_ = IndexMergeReader::Create(access_, row_test_, execution_);
    return merge_->Open(context);
  }
  arena_.Reset();
  range_open_ = false;
  next_range_ = 0;
  if (access_.path.repeats_rows) returned_rows_.clear();
  EvalContext own = context;
  own.arena = &arena_;
  if (access_.path.unique_point) {
    point_ = EvaluatePoint(access_.path, own, &arena_, key_.data());
    if (point_ != PointState::kRanges) return;
  }
  if (is_equality_ && OpenEquality(own)) return;
  if (access_.path.match != nullptr) {
    rows_ = RowsToMatch(access_, own);
    ranges_.assign(1, {});
    return;
  }
  EvaluateRanges(access_.path, own, &arena_, &ranges_);
  if (!access_.path.partition_parts.empty())
    reader_->SelectStores(StoresToRead(access_, own, &arena_));
  if (access_.path.backward) std::reverse(ranges_.begin(), ranges_.end());
  if (groups_ != nullptr) groups_->Open(std::exchange(ranges_, {}), own);
}

bool AccessReader::OpenEquality(EvalContext& context) {
  const PointState state = EvaluatePoint(access_.path, context, &arena_, key_.data());
  if (state == PointState::kRanges) return false;
  // The one range is reused, so that a lookup allocates no memory.
  ranges_.resize(1);
  KeyRange& range = ranges_[0];
  range.lower_inclusive = range.upper_inclusive = true;
  range.lower_is_prefix = range.upper_is_prefix = false;
  if (state == PointState::kNoRow) {
    next_range_ = ranges_.size();
    return true;
  }
  for (Value& value : key_) value = RetainValue(value, &arena_);
  range.lower = range.upper = key_;
  return true;
}

bool AccessReader::OpenNextRange() {
  if (next_range_ >= ranges_.size()) return false;
  const KeyRange& range = ranges_[next_range_++];
  txn::ScanRequest request;
  request.rows = rows_;
  if (access_.path.repeats_rows) request.returned_keys = &returned_rows_;
  request.index = access_.path.index;
  request.backward = access_.path.backward;
  request.ordered = access_.path.ordered;
  request.columns = access_.columns;
  request.lock = access_.lock;
  request.wait = access_.wait;
  if (access_.semi_consistent && row_test_) request.semi_consistent_filter = &row_test_;
  if (slice_ != nullptr) request.slice = *slice_;
  request.lower = range.Lower();
  request.upper = range.Upper();
  reader_->Open(request);
  range_open_ = true;
  return true;
}

bool AccessReader::NextPoint(RowBatch* batch) {
  if (point_ == PointState::kNoRow) return false;
  point_ = PointState::kNoRow;
  // The values of a batch with room for one row are adjacent, and can be read in place.
  std::vector<Value> separate(batch->capacity() == 1 ? 0 : access_.columns.size());
  Value* const row = batch->capacity() == 1 ? batch->column(0) : separate.data();
  if (!reader_->Get(access_.path.index, key_, access_.columns, access_.lock, access_.wait, row,
                    batch->arena()))
    return false;
  for (uint32_t c = 0; c < access_.columns.size(); c++) batch->at(c, 0) = row[c];
  batch->set_rows(1);
  return true;
}

void AccessReader::UnlockLast() {
  merge_ != nullptr ? merge_->UnlockLast() : reader_->UnlockLast();
}

bool AccessReader::Next(RowBatch* batch) {
  // Fewer rows take less time than a new plan would.
  constexpr uint64_t kMinOverrunRows = 2000;
  const uint64_t before = execution_.work().rows_examined;
  const bool found = Read(batch);
  rows_examined_ += execution_.work().rows_examined - before;
  if (rows_examined_ + reads_ > kMinOverrunRows) ReportOverrun();
  return found;
}

void AccessReader::ReportOverrun() {
  constexpr double kOverrunFactor = 10;
  const double expected = access_.expected.reads * access_.expected.rows_per_read;
  if (expected == 0 ||
      static_cast<double>(std::max(rows_examined_, reads_)) < kOverrunFactor * expected)
    return;
  Execution::Overrun& overrun = execution_.overrun;
  if (overrun.access == nullptr || overrun.access == &access_ ||
      access_.slot_begin < overrun.access->slot_begin)
    overrun = {&access_, reads_, rows_examined_};
}

bool AccessReader::Read(RowBatch* batch) {
  filtered_ = false;
  if (point_ != PointState::kRanges) return NextPoint(batch);
  if (merge_ != nullptr) return merge_->Next(batch);
  if (groups_ != nullptr) return groups_->Next(batch);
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
