// AccessReader: reads a TableAccess for one evaluation of its bounds after another.
#pragma once

#include <memory>
#include <unordered_set>
#include <vector>

#include "core/exec/operators/cursor.h"
#include "core/exec/operators/scan/key_ranges.h"
#include "core/exec/plan_names.h"
#include "core/plan/physical/table_access.h"
#include "core/txn/table/table_reader.h"

namespace sixfold::exec {

class AccessReader {
 public:
  AccessReader(const TableAccess& access, Execution& execution);
  ~AccessReader();

  void Open(EvalContext& context);
  /// Fills columns [0, columns.size()) of the batch from row 0; false at the end.
  bool Next(RowBatch* batch);
  /// See txn::ScanRequest.
  void set_worth_waiting(txn::RowTest test) { worth_waiting_ = std::move(test); }
  txn::TableReader& reader() { return *reader_; }

 private:
  bool OpenNextRange();
  void OpenRange(const txn::KeyBound& lower, const txn::KeyBound& upper, bool backward);
  bool NextPoint(RowBatch* batch);

  // group_ends.cc
  bool NextGroupEnds(RowBatch* batch);
  /// False: the range has no further one.
  bool AppendGroup(const KeyRange& range, RowBatch* batch);
  /// The first row between the bounds, if any; it stays in one_row_.
  bool AppendOne(const txn::KeyBound& lower, const txn::KeyBound& upper, bool backward,
                 RowBatch* batch);

  const TableAccess& access_;
  std::unique_ptr<txn::TableReader> reader_;
  txn::RowTest worth_waiting_;  // may be empty
  std::vector<KeyRange> ranges_;
  const std::vector<std::string>* rows_ = nullptr;  // instead of a range
  std::unordered_set<std::string> given_;           // where the index repeats rows
  std::vector<Value> key_;
  size_t next_range_ = 0;
  bool range_open_ = false;
  PointState point_ = PointState::kRanges;
  Arena arena_;

  std::unique_ptr<RowBatch> one_row_;  // for group ends only, as the next two
  std::vector<Value> group_;           // the last that was read
  Arena group_arena_;
};

}  // namespace sixfold::exec
