// Defines the interface through which a session reports the results of its statements. It keeps
// the execution of statements independent of any wire protocol: each front end implements it.
//
// For one statement, the StatementRunner makes these calls:
//
//   reply        = BeginReply  intermediate*  [rows]  (WriteSuccess | WriteError)
//   intermediate = BeginReply  [rows]  [EndProgramResult | AbandonProgramResult]
//                | WriteOutParameters
//   rows         = BeginRows  AddRows*  EndRows
//
// Intermediate results come from the statements of a stored procedure. EndRows() is called even if
// the statement fails. WriteSuccess() is called only after the commit is durable. If the outcome of
// a commit is unknown, neither WriteSuccess() nor WriteError() is called.
//
// One thread at a time calls a ReplyWriter, but it is not always the same thread.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "core/engine/exec/result_sink.h"

namespace sixfold {
class SqlError;
}

namespace sixfold::server {

/// Summarizes a statement that has succeeded.
struct StatementSuccess {
  bool has_rows = false;      // The statement produced a result set.
  bool more_results = false;  // Another statement of the same command follows.
  uint64_t affected_rows = 0;
  uint64_t insert_id = 0;
  uint32_t warnings = 0;
  std::string_view info;  // For example, "Records: 3  Duplicates: 0  Warnings: 0".
};

class ReplyWriter : public exec::ResultSink {
 public:
  /// Marks the start of a reply. A later failure does not discard what was written before.
  virtual void BeginReply() = 0;

  /// Completes a result set of a stored procedure. At least the reply to the CALL follows.
  virtual void EndProgramResult() = 0;

  /// Reports that a statement of a stored procedure has failed. A handler may let the procedure
  /// continue. `has_rows` is true if the statement had begun a result set.
  virtual void AbandonProgramResult(bool has_rows) = 0;

  /// Reports the final values of the OUT and INOUT parameters that a CALL passed as `?` markers.
  virtual void WriteOutParameters(std::span<const plan::ResultColumn> columns,
                                  const types::RowBatch& row) = 0;

  virtual void WriteSuccess(const StatementSuccess& success) = 0;

  /// Reports that the statement has failed. `after_rows` is true if it had produced a complete
  /// result set, so that only its commit failed.
  virtual void WriteError(const SqlError& error, bool after_rows) = 0;
};

/// Discards all replies, for statements that no client waits for: events and init_connect.
class DiscardingReplyWriter final : public ReplyWriter {
 public:
  void BeginReply() override {}
  void BeginRows(std::span<const plan::ResultColumn>) override {}
  void AddRows(const types::RowBatch&) override {}
  void EndRows() override {}
  void EndProgramResult() override {}
  void AbandonProgramResult(bool) override {}
  void WriteOutParameters(std::span<const plan::ResultColumn>, const types::RowBatch&) override {}
  void WriteSuccess(const StatementSuccess&) override {}
  void WriteError(const SqlError&, bool) override {}
};

}  // namespace sixfold::server
