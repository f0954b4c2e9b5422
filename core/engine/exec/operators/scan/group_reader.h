// Implements skip scans and loose index scans (plan::GroupScan), which make a few seeks for each
// group of an index instead of reading all of its rows.
#pragma once

#include <vector>

#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/operators/scan/key_ranges.h"
#include "core/engine/txn/table/table_reader.h"

namespace sixfold::exec {

class GroupReader {
 public:
  /// A loose scan returns only rows that pass `test`, which may be empty. The arguments must
  /// outlive the reader.
  GroupReader(const TableAccess& access, txn::TableReader& reader, const txn::RowTest& test);

  /// Starts to read the groups in `ranges`. The arena of `context` must stay valid meanwhile.
  void Open(std::vector<KeyRange> ranges, EvalContext& context);
  /// Works like AccessReader::Next(). For a loose scan, `batch` must have room for three rows.
  bool Next(RowBatch* batch);

 private:
  /// Sets `range_` to the next range of this or a later group. Returns false if there is none.
  bool NextRange();
  /// Sets `group_`, and leaves the first row of that group in `row_` unless it has no columns.
  bool NextGroup();
  /// Seeks to the rows of `range` that follow the current group in the index.
  void SeekPastGroup(const KeyRange& range);
  const catalog::KeyPart& PartAt(size_t position) const;
  void AppendEnds(RowBatch* batch);
  /// Appends the next row of the scan that passes the test, and leaves it in `row_`. If `is_read`
  /// is true, it starts with the row in `row_`.
  bool AppendMatch(RowBatch* batch, bool is_read = false);
  void Seek(const txn::KeyBound& lower, const txn::KeyBound& upper, bool backward = false);
  bool ReadRow();
  const Value& ValueOf(uint32_t column) const;

  const TableAccess& access_;
  const plan::GroupScan& scan_;
  txn::TableReader& reader_;
  const txn::RowTest& test_;
  std::vector<KeyRange> outer_, inner_;  // The ranges of the groups, and those within each group.
  size_t next_outer_ = 0, next_inner_ = 0;
  bool has_group_ = false, is_reading_ = false;
  std::vector<Value> group_;
  Arena group_arena_;
  KeyRange range_;
  RowBatch row_;
};

}  // namespace sixfold::exec
