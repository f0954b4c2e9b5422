// The executor's interface to core/server: prepare a statement once, then execute it many times.
//
// Prepare() binds and plans a parsed SELECT, INSERT, REPLACE, UPDATE, DELETE, DO or LOAD DATA
// statement, or an EXPLAIN of one. Every execution checks the versions of the definitions that the
// plan depends on, and rebuilds a stale plan automatically.
//
// A statement with AS OF TIMESTAMP is the exception. It is planned for each execution, and has no
// columns, tables or parameter count before that.
//
// DDL and account statements are in core/engine/exec/ddl.h. SET, SHOW, USE, KILL and transaction
// control statements are in core/server.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/engine/exec/plan_names.h"
#include "core/engine/exec/result_sink.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold::sql {
struct Statement;
}

namespace sixfold::exec {

/// A statement with a cached plan. An instance is executed by one session at a time; use Share() to
/// reuse the plan in another session.
class PreparedStatement {
 public:
  virtual ~PreparedStatement() = default;
  /// Returns the result columns, or an empty span if the statement has no result set.
  virtual std::span<const ResultColumn> columns() const = 0;
  /// Returns true if the statement has an AS OF TIMESTAMP clause.
  virtual bool reads_past() const = 0;
  /// Plans a statement with AS OF TIMESTAMP for the next Execute(), which must get the same
  /// parameters. Call it before inspecting the columns or tables; otherwise Execute() calls it.
  /// Does nothing for other statements. Throws SqlError on failure.
  virtual void ResolveAsOf(SessionContext& session, std::span<const Parameter> parameters) = 0;
  /// Executes the statement in the session's transaction and sends its rows to `sink`. The
  /// dispatcher calls this between BeginStatement() and EndStatement(). Throws SqlError on failure.
  virtual StatementResult Execute(SessionContext& session, std::span<const Parameter> parameters,
                                  ResultSink& sink) = 0;
  /// Throws the error that Execute() would throw if the session lacks a required privilege.
  virtual void RequirePrivileges(SessionContext& session) const = 0;
  /// Returns true if every table, view and stored function that the plan uses still has the version
  /// it was planned for.
  virtual bool IsCurrent(SessionContext& session) const = 0;
  /// Makes IsCurrent() ignore a temporary table that was created after planning. A name that
  /// referred to a permanent table then continues to do so, even though the temporary table hides
  /// it.
  virtual void IgnoreTemporaryTable(TableId created) = 0;
  /// Returns the tables and views that the statement uses, including those it uses through views.
  /// The span is valid until the plan is rebuilt.
  virtual std::span<const txn::Transaction::NamedTable> tables() const = 0;
  /// Returns the (database, name) pairs of the stored functions that the statement calls, directly
  /// or through views.
  virtual std::vector<std::pair<std::string, std::string>> StoredFunctions() const = 0;
  /// Returns the plan as the JSON text shown in information_schema.OPTIMIZER_TRACE.
  virtual std::string Trace() const = 0;
  /// Returns the number of plans built so far, including the first.
  virtual uint32_t plans_made() const = 0;
  /// Returns the approximate size of the current plan in bytes, for enforcing cache size limits.
  virtual size_t plan_bytes() const = 0;
  /// Returns the number of times the plan was rebuilt because a definition had changed.
  virtual uint32_t outdated_plans() const = 0;
  /// Returns false if the statement consists only of expressions, without queries or stored
  /// functions. Such a statement can also be executed outside a transaction.
  virtual bool needs_transaction() const = 0;
  /// Returns a new statement that shares this plan, for use by another session. The parse tree and
  /// text must outlive it too. Returns null if the plan is valid only for this session or for one
  /// execution. Thread-safe as long as this statement is not being executed.
  virtual std::unique_ptr<PreparedStatement> Share() const = 0;
};

/// Binds and plans `tree`. `text` is the statement's source, which expressions refer to by offset.
/// Both must outlive the result. Literals that the statement digest replaced with parameters are
/// bound like `?`. `types` gives the parameter types if they are known before the first execution.
/// Throws SqlError on failure.
std::unique_ptr<PreparedStatement> Prepare(SessionContext& session, const sql::Statement& tree,
                                           std::string_view text,
                                           std::span<const types::DataType> types = {});

}  // namespace sixfold::exec
