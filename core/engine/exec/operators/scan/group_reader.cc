#include "core/engine/exec/operators/scan/group_reader.h"

#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/txn/table/index_range.h"
#include "core/engine/types/compare_values.h"

namespace sixfold::exec {

GroupReader::GroupReader(const TableAccess& access, txn::TableReader& reader,
                         const txn::RowTest& test)
    : access_(access),
      scan_(*access.path.groups),
      reader_(reader),
      test_(test),
      row_(static_cast<uint32_t>(access.columns.size()), 1) {}

void GroupReader::Open(std::vector<KeyRange> ranges, EvalContext& context) {
  outer_ = std::move(ranges);
  inner_ = RangesOfParts(scan_.parts, context, context.arena);
  next_outer_ = inner_.empty() ? outer_.size() : 0;
  next_inner_ = inner_.size();
  has_group_ = is_reading_ = false;
}

bool GroupReader::Next(RowBatch* batch) {
  if (scan_.ends) {
    constexpr uint32_t kMaxRowsOfRange = 3;
    static_assert(types::kFirstBatchRows >= kMaxRowsOfRange);
    while (batch->rows() + kMaxRowsOfRange <= batch->capacity() && NextRange()) AppendEnds(batch);
    return batch->rows() > 0;
  }
  while (!is_reading_ || !reader_.Next(batch)) {
    is_reading_ = NextRange();
    if (!is_reading_) return false;
    Seek(range_.Lower(), range_.Upper());
  }
  return true;
}

bool GroupReader::NextRange() {
  CountWork();
  if (next_inner_ == inner_.size()) {
    if (!NextGroup()) return false;
    next_inner_ = 0;
  }
  range_ = inner_[next_inner_++];
  for (auto* bound : {&range_.lower, &range_.upper})
    bound->insert(bound->begin(), group_.begin(), group_.end());
  return true;
}

bool GroupReader::NextGroup() {
  if (scan_.columns.empty()) return next_outer_++ < outer_.size();
  for (; next_outer_ < outer_.size(); ++next_outer_) {
    const KeyRange& range = outer_[next_outer_];
    has_group_ ? SeekPastGroup(range) : Seek(range.Lower(), range.Upper());
    has_group_ = ReadRow();
    if (!has_group_) continue;
    group_arena_.Reset();
    group_.clear();
    for (const uint32_t column : scan_.columns)
      group_.push_back(RetainValue(ValueOf(column), &group_arena_));
    return true;
  }
  return false;
}

const catalog::KeyPart& GroupReader::PartAt(size_t position) const {
  return txn::EntryPart(*access_.table, access_.table->indexes[access_.path.index], position);
}

void GroupReader::SeekPastGroup(const KeyRange& range) {
  const size_t parts = std::max(range.lower.size(), range.upper.size());
  txn::KeyBound end = range.Upper();
  if (parts > 0 && PartAt(parts - 1).descending) {
    end = range.Lower();
    // A NOT NULL column has no key for the bound "above NULL".
    if (end.values.size() == parts && end.values.back().is_null() &&
        !access_.table->columns[PartAt(parts - 1).column].type.nullable)
      end = {end.values.first(parts - 1)};
  }
  const txn::KeyBound group{group_, false};
  PartAt(group_.size() - 1).descending ? Seek(end, group) : Seek(group, end);
}

void GroupReader::AppendEnds(RowBatch* batch) {
  const plan::RangeEnds& ends = *scan_.ends;
  const bool descending = (ends.least || ends.greatest) && PartAt(ends.equal_parts).descending;
  const bool is_read = !scan_.columns.empty() && !descending && scan_.parts.empty() && !test_;
  if (is_read || ends.least || !ends.greatest) {
    if (!is_read) Seek(range_.Lower(), range_.Upper(), descending);
    if (!AppendMatch(batch, is_read)) return;
  }
  // If a later part has bounds, the range has only one value of the next column.
  const bool has_one_value =
      std::max(range_.lower.size(), range_.upper.size()) > ends.equal_parts + 1;
  if (ends.least && !has_one_value && ValueOf(ends.next_column).is_null()) {
    std::vector<Value> null_key(range_.lower.begin(), range_.lower.begin() + ends.equal_parts);
    null_key.push_back(Value::Null());
    Seek({null_key, false}, range_.Upper(), descending);
    AppendMatch(batch);
  }
  if (!ends.greatest) return;
  Seek(range_.Lower(), range_.Upper(), !descending);
  AppendMatch(batch);
}

bool GroupReader::AppendMatch(RowBatch* batch, bool is_read) {
  while (std::exchange(is_read, false) || ReadRow()) {
    // The values of a batch with room for one row are adjacent.
    if (test_ && !test_({row_.column(0), row_.column_count()})) continue;
    DeepCopySlots(row_, 0, batch, batch->AddRow(), 0, row_.column_count());
    return true;
  }
  return false;
}

void GroupReader::Seek(const txn::KeyBound& lower, const txn::KeyBound& upper, bool backward) {
  reader_.Open({.index = access_.path.index,
                .lower = lower,
                .upper = upper,
                .backward = backward,
                .ordered = true,
                .columns = access_.columns});
}

bool GroupReader::ReadRow() {
  row_.Reset();
  return reader_.Next(&row_);
}

const Value& GroupReader::ValueOf(uint32_t column) const {
  return row_.at(static_cast<uint32_t>(std::ranges::lower_bound(access_.columns, column) -
                                       access_.columns.begin()),
                 0);
}

}  // namespace sixfold::exec
