// AccessReader: reads a TableAccess for one evaluation of its bounds after another.
#pragma once

#include <memory>
#include <unordered_set>
#include <vector>

#include "core/exec/operators/cursor.h"
#include "core/exec/operators/key_ranges.h"
#include "core/exec/plan_names.h"
#include "core/plan/physical/table_access.h"
#include "core/txn/table_reader.h"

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
  /// What given_ takes counts as the statement's memory.
  void MeterGiven();
  bool NextPoint(RowBatch* batch);

  const TableAccess& access_;
  std::unique_ptr<txn::TableReader> reader_;
  txn::RowTest worth_waiting_;  // may be empty
  std::vector<KeyRange> ranges_;
  const std::vector<std::string>* rows_ = nullptr;  // instead of a range
  std::unordered_set<std::string> given_;           // where the index repeats rows
  uint64_t given_bytes_ = 0;
  plan::MemoryMeter& memory_;
  std::vector<Value> key_;
  size_t next_range_ = 0;
  bool range_open_ = false;
  PointState point_ = PointState::kRanges;
  Arena arena_;
};

}  // namespace sixfold::exec
