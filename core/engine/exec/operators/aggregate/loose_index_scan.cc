// Implements the loose index scan of AccessReader, for a path that has `group_ends`. It makes a few
// seeks per group instead of reading all of the group's rows.
#include "core/engine/exec/operators/scan/access_reader.h"
#include "core/engine/types/compare_values.h"

namespace sixfold::exec {

bool AccessReader::AppendOne(const txn::KeyBound& lower, const txn::KeyBound& upper, bool backward,
                             RowBatch* batch) {
  OpenRange(lower, upper, backward);
  one_row_->Reset();
  if (!reader_->Next(one_row_.get())) return false;
  const uint32_t row = batch->AddRow();
  for (uint32_t c = 0; c < one_row_->column_count(); ++c)
    batch->at(c, row) = RetainValue(one_row_->at(c, 0), batch->arena());
  return true;
}

bool AccessReader::AppendGroup(const KeyRange& range, RowBatch* batch) {
  const plan::GroupEnds& ends = *access_.path.group_ends;
  const txn::KeyBound after_last{group_, false};
  if (!AppendOne(range_open_ ? after_last : range.Lower(), range.Upper(), false, batch))
    return false;
  range_open_ = true;
  const auto read = [&](uint32_t column) {
    const auto at = std::ranges::lower_bound(access_.columns, column) - access_.columns.begin();
    return one_row_->at(static_cast<uint32_t>(at), 0);
  };
  group_arena_.Reset();
  group_.clear();
  for (const uint32_t column : ends.columns)
    group_.push_back(RetainValue(read(column), &group_arena_));
  if (ends.least && read(ends.next_column).is_null()) {
    std::vector<Value> after_null = group_;
    after_null.push_back(Value::Null());
    AppendOne({after_null, false}, {group_}, false, batch);
  }
  if (ends.greatest) AppendOne({group_}, {group_}, true, batch);
  return !group_.empty();
}

bool AccessReader::NextGroupEnds(RowBatch* batch) {
  constexpr uint32_t kMaxRowsOfGroup = 3;
  static_assert(types::kFirstBatchRows >= kMaxRowsOfGroup);
  while (next_range_ < ranges_.size() && batch->rows() + kMaxRowsOfGroup <= batch->capacity()) {
    if (AppendGroup(ranges_[next_range_], batch)) continue;
    range_open_ = false;
    ++next_range_;
  }
  return batch->rows() > 0;
}

}  // namespace sixfold::exec
