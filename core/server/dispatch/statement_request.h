// Defines the input and the result of executing one parsed statement.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "core/engine/exec/result_sink.h"
#include "core/server/session/plan_slot.h"

namespace sixfold::plan {
struct Parameter;
}
namespace sixfold::sql {
struct ExecuteStatement;
struct Statement;
}  // namespace sixfold::sql

namespace sixfold::server {

class StatementDigest;

/// Describes a statement to execute. It owns nothing that it points to.
struct StatementRequest {
  const sql::Statement* tree = nullptr;
  /// The text that was parsed to produce `tree`. It may contain further statements.
  std::string_view text;
  /// The text of this statement alone, for logs and the process list.
  std::string_view statement_text;
  /// False if another statement of the same command follows.
  bool last = true;
  /// True if the client sent COM_STMT_EXECUTE. Logs and statistics show this as "Execute".
  bool is_execute_command = false;
  /// The place that caches the statement's plan between executions.
  PlanSlot slot;
  /// The values of the `?` markers, or of the variables of a stored program.
  std::span<const plan::Parameter> parameters;
  /// The EXECUTE statement whose USING clause supplied the parameters, or null.
  const sql::ExecuteStatement* execute = nullptr;
  /// The place that caches the statement's digest between executions, or null.
  StatementDigest** digest = nullptr;
  /// The serial number of a prepared statement within its session (Prepared::instance), or 0.
  uint64_t instance = 0;
  /// The SQL mode in which a prepared statement was parsed.
  uint64_t prepared_sql_mode = 0;
  /// Receives the rows instead of the ReplyWriter, as for a cursor. May be null.
  exec::ResultSink* sink = nullptr;
};

/// Holds the result of a statement and the steps that remain before it can be reported.
struct ExecutedStatement {
  exec::StatementResult result;
  /// True if the session's transaction must now be committed.
  bool needs_commit = false;
  /// True if a new transaction begins after that commit (COMMIT AND CHAIN).
  bool chain = false;
  /// True if the session ends after the reply (COMMIT RELEASE, ROLLBACK RELEASE).
  bool release = false;
};

}  // namespace sixfold::server
