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

class GroupReader;
class IndexMergeReader;

/// Reads the rows of a TableAccess, and reports an overrun of its estimates to the execution.
/// It can be reopened with new bounds, for example for each left row of an index join.
class AccessReader {
 public:
  AccessReader(const TableAccess& access, Execution& execution);
  ~AccessReader();

  /// Evaluates the bounds of the access path in `context` and starts a new read.
  void Open(EvalContext& context);
  /// Fills the first `access.columns.size()` columns of the empty `batch` with the next rows.
  /// Returns false at the end.
  bool Next(RowBatch* batch);
  /// Sets the conditions of the scan, before the first Open(). A semi-consistent read (see
  /// txn::ScanRequest) and a loose index scan test single rows with them.
  void set_row_test(txn::RowTest test) { row_test_ = std::move(test); }
  /// Begins another run of the plan node, to which TableAccess::expected applies again.
  void BeginRun() { reads_ = rows_examined_ = 0; }
  /// Lets the table reader omit the rows that fail `filter`, which must outlive this object. Next()
  /// may then return true with an empty batch.
  void set_filter(const txn::ChunkFilter& filter) { filter_ = &filter; }
  /// Calls TableReader::SkipRejectedRows() if a range is being read row by row.
  uint32_t SkipRejectedRows(const txn::ChunkFilter& filter) {
    const uint32_t skipped = range_open_ ? reader_->SkipRejectedRows(filter) : 0;
    rows_examined_ += skipped;
    return skipped;
  }
  /// Returns true if the filter has been applied to the last batch.
  bool filtered() const { return filtered_; }
  /// Works like TableReader::UnlockLast().
  void UnlockLast();

 private:
  /// Evaluates the key of a path for which `is_equality_` is true. Returns false if the caller must
  /// evaluate the ranges instead.
  bool OpenEquality(EvalContext& context);
  bool OpenNextRange();
  bool NextPoint(RowBatch* batch);

  bool Read(RowBatch* batch);
  void ReportOverrun();

  const TableAccess& access_;
  Execution& execution_;
  std::unique_ptr<txn::TableReader> reader_;
  txn::RowTest row_test_;                        // May be empty.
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

  std::unique_ptr<GroupReader> groups_;
  std::unique_ptr<IndexMergeReader> merge_;
  uint64_t reads_ = 0, rows_examined_ = 0;  // Since BeginRun().
};

}  // namespace sixfold::exec
