// The interface that receives the rows of a statement, and the summary that a statement returns.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/result_column.h"
#include "core/engine/types/row_batch.h"

namespace sixfold::exec {

/// Receives a result set as it is produced. The implementation in core/server encodes the rows for
/// the client as they arrive.
class ResultSink {
 public:
  virtual ~ResultSink() = default;
  /// Starts a result set with the given columns.
  virtual void BeginRows(std::span<const ResultColumn> columns) = 0;
  /// Adds the rows of `batch`. If the batch has more columns than were passed to BeginRows(), the
  /// extra ones at the end are not part of the result. The values are valid only during the call.
  virtual void AddRows(const types::RowBatch& batch) = 0;
  /// Ends the result set.
  virtual void EndRows() = 0;
};

/// The outcome of a statement. A statement without a result set reports it in the OK packet.
struct StatementResult {
  /// True if the statement produced a result set, even an empty one.
  bool has_rows = false;
  /// The number of rows changed, or, for SELECT, returned. For UPDATE, clients that set
  /// CLIENT_FOUND_ROWS receive `matched_rows` instead.
  uint64_t affected_rows = 0;
  uint64_t matched_rows = 0;
  uint64_t insert_id = 0;
  std::string info;  // For example, "Records: 3  Duplicates: 0  Warnings: 0".
};

/// Discards the rows of statements that have no client to send them to.
class DiscardingSink final : public ResultSink {
 public:
  void BeginRows(std::span<const plan::ResultColumn>) override {}
  void AddRows(const types::RowBatch&) override {}
  void EndRows() override {}
};

}  // namespace sixfold::exec
