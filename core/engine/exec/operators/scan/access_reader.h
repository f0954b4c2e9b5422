// Reads a table through the access path that the planner chose.
#pragma once

#include <memory>
#include <unordered_set>
#include <vector>

#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/operators/scan/key_ranges.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/physical/table_access.h"
#include "core/engine/txn/table/table_reader.h"

namespace sixfold::exec {

/// Reads the rows of a TableAccess by point lookup, range scan, full-text match or loose index
/// scan. It can be reopened with new bounds, for example for each left row of an index join.
class AccessReader {
 public:
  AccessReader(const TableAccess& access, Execution& execution);
  ~AccessReader();

  /// Evaluates the bounds of the access path in `context` and starts a new read.
  void Open(EvalContext& context);
  /// Fills the first `access.columns.size()` columns of the empty `batch` with the next rows.
  /// Returns false at the end.
  bool Next(RowBatch* batch);
  /// Sets the test that a semi-consistent read uses to decide whether to wait for a locked row. See
  /// txn::ScanRequest.
  void set_worth_waiting(txn::RowTest test) { worth_waiting_ = std::move(test); }
  /// Lets the table reader omit the rows that fail `filter`, which must outlive this object. Next()
  /// may then return true with an empty batch.
  void set_filter(const txn::ChunkFilter& filter) { filter_ = &filter; }
  /// Calls TableReader::SkipRejectedRows() if a range is being read row by row.
  uint32_t SkipRejectedRows(const txn::ChunkFilter& filter) {
    return range_open_ && !access_.path.group_ends ? reader_->SkipRejectedRows(filter) : 0;
  }
  /// Returns true if the filter has been applied to the last batch.
  bool filtered() const { return filtered_; }
  txn::TableReader& reader() { return *reader_; }

 private:
  /// Evaluates the key of a path for which `is_equality_` is true. Returns false if the caller must
  /// evaluate the ranges instead.
  bool OpenEquality(EvalContext& context);
  bool OpenNextRange();
  void OpenRange(const txn::KeyBound& lower, const txn::KeyBound& upper, bool backward);
  bool NextPoint(RowBatch* batch);

  // The loose index scan, which is defined in aggregate/loose_index_scan.cc.
  bool NextGroupEnds(RowBatch* batch);
  /// Appends the boundary rows of the next group in `range`. Returns false if no more groups
  /// follow.
  bool AppendGroup(const KeyRange& range, RowBatch* batch);
  /// Appends the first row between the bounds and also leaves it in `one_row_`. Returns false if
  /// there is no such row.
  bool AppendOne(const txn::KeyBound& lower, const txn::KeyBound& upper, bool backward,
                 RowBatch* batch);

  const TableAccess& access_;
  std::unique_ptr<txn::TableReader> reader_;
  txn::RowTest worth_waiting_;                   // May be empty.
  const txn::KeySlice* const* slice_ = nullptr;  // See Execution::sliced_scan.
  const txn::ChunkFilter* filter_ = nullptr;
  bool filtered_ = false;
  std::vector<KeyRange> ranges_;
  /// The full-text matches to read instead of a range.
  const std::vector<std::string>* rows_ = nullptr;
  /// The rows already returned, if the index can have several entries for one row.
  std::unordered_set<std::string> returned_rows_;
  /// True if the path has one range, in which each key part equals a column of another row.
  const bool is_equality_;
  std::vector<Value> key_;
  size_t next_range_ = 0;
  bool range_open_ = false;
  PointState point_ = PointState::kRanges;
  Arena arena_;

  /// The remaining members are used only by the loose index scan.
  std::unique_ptr<RowBatch> one_row_;
  std::vector<Value> group_;  // The key of the group that was read last.
  Arena group_arena_;
};

}  // namespace sixfold::exec
