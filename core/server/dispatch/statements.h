// Declares the statements that the server executes without the executor: transaction control, SET,
// SHOW, USE, KILL and administrative statements. The Dispatcher calls these functions.
//
// A function that takes a StatementContext executes the statement that it is given, writes any rows
// to the context's sink, and throws SqlError on failure. The comment above each group names the
// file that defines it.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/engine/exec/result_sink.h"
#include "core/engine/sql/ast/ast.h"
#include "core/server/variables/variable_def.h"

namespace sixfold::server {

struct ConstantValue;
struct ExecutedStatement;
class Server;
class Session;
class StatementRunner;
struct StatementRequest;

/// Holds the objects that a statement needs for its execution.
struct StatementContext {
  StatementRunner& runner;
  Server& server;
  Session& session;
  std::string_view text;  // The text from which the statement was parsed.
  /// Receives the rows of the result set.
  exec::ResultSink& sink;
  bool release = false;  // Set it to close the connection after the reply.
};

// grant_table_changes.cc
/// Executes a DELETE from a grant table of the mysql database. Returns false without doing anything
/// if the statement targets another table or has parameters.
bool DeleteGrants(StatementRunner& runner, const StatementRequest& request,
                  exec::StatementResult* result);

// mysql/lambda_calls.cc
/// Returns true if the target of the DELETE is mysql.sixfold_lambda_calls.
bool DeletesLambdaCalls(const Session& session, const sql::DeleteStatement& statement);
/// Discards the durable calls that such a statement selects, within the session's transaction.
ExecutedStatement DeleteLambdaCalls(StatementRunner& runner, const sql::DeleteStatement& statement);

// consumer_changes.cc
/// Executes an UPDATE of performance_schema.setup_consumers. Returns false without doing anything
/// if the statement targets another table.
bool UpdateConsumers(StatementRunner& runner, const StatementRequest& request,
                     exec::StatementResult* result);

// transaction_statements.cc
exec::StatementResult StartTransaction(StatementContext& context,
                                       const sql::StartTransactionStatement& statement);
exec::StatementResult Rollback(StatementContext& context, const sql::RollbackStatement& statement);
exec::StatementResult SetTransaction(StatementContext& context,
                                     const sql::SetTransactionStatement& statement);
/// Returns true if COMMIT or ROLLBACK starts a new transaction. `clause` is its AND CHAIN clause;
/// without one, completion_type decides.
bool ChainsTransaction(Session& session, sql::YesNo clause);
/// Returns true if COMMIT or ROLLBACK closes the connection. `clause` is its RELEASE clause;
/// without one, completion_type decides.
bool ReleasesConnection(Session& session, sql::YesNo clause);
/// Destroys the session's transaction after its commit or rollback. If `chain` is true, begins a
/// new one with the same isolation level and access mode.
void EndTransactionScope(Session& session, bool chain);
/// Adds the warnings that a rollback does not undo creating (1751) or dropping (1752) a temporary
/// table, if the transaction did either.
void WarnAboutTemporaryTables(Session& session);

// set_statement.cc
exec::StatementResult SetVariables(StatementContext& context,
                                   const sql::SetVariablesStatement& statement);
/// Converts `given` to a value of the system variable `index`. Throws the errors of SET, such as
/// ER_WRONG_VALUE_FOR_VAR (1231), if the value is invalid.
VariableValue ConvertVariable(Session& session, VariableIndex index, const ConstantValue& given,
                              bool global);

// show/show_statement.cc
exec::StatementResult Show(StatementContext& context, const sql::ShowStatement& show);
// show/show_table.cc
exec::StatementResult Describe(StatementContext& context, const sql::DescribeStatement& statement);

// maintenance/maintenance_statements.cc
/// Executes a table maintenance statement, such as CHECK TABLE or ANALYZE TABLE.
exec::StatementResult MaintainTables(StatementContext& context,
                                     const sql::MaintainTableStatement& statement);
/// Returns true for ALTER TABLE with CHECK, ANALYZE, OPTIMIZE or REPAIR PARTITION.
bool IsPartitionMaintenance(const sql::AlterTableStatement& statement);
/// Executes a statement for which IsPartitionMaintenance() is true.
exec::StatementResult MaintainPartitions(StatementContext& context,
                                         const sql::AlterTableStatement& statement);

// admin_statements.cc
struct AccessibleSchema {
  std::string name;
  const types::Collation* collation;
};
/// Returns a database that may become the current one. Throws ER_NO_DB_ERROR (1046) for an empty
/// name, ER_DBACCESS_DENIED_ERROR (1044) if access is denied, and ER_BAD_DB_ERROR (1049) if the
/// database does not exist.
AccessibleSchema RequireAccessibleSchema(Session& session, std::string_view schema);
/// Changes the current database. Throws like RequireAccessibleSchema().
void UseSchema(Session& session, std::string_view schema);
/// Executes SAVEPOINT, ROLLBACK TO SAVEPOINT or RELEASE SAVEPOINT.
exec::StatementResult Savepoints(StatementContext& context, const sql::Statement& tree);
exec::StatementResult Kill(StatementContext& context, const sql::KillStatement& statement);
exec::StatementResult SetRole(StatementContext& context, const sql::SetRoleStatement& statement);
exec::StatementResult GetDiagnostics(StatementContext& context,
                                     const sql::GetDiagnosticsStatement& statement);
exec::StatementResult ChecksumTables(StatementContext& context,
                                     const sql::MaintainTableStatement& statement);
/// Executes TRUNCATE TABLE on a summary table of performance_schema. Returns false without doing
/// anything if the statement targets another table.
bool TruncateSummaryTable(StatementRunner& runner, const sql::TruncateTableStatement& statement);
exec::StatementResult Signal(StatementContext& context, const sql::SignalStatement& statement);
exec::StatementResult AlterSystem(StatementContext& context,
                                  const sql::AlterSystemStatement& statement);

// xa_statements.cc
exec::StatementResult Xa(StatementContext& context, const sql::XaStatement& statement);
// explain_connection.cc
exec::StatementResult ExplainConnection(StatementContext& context,
                                        const sql::ExplainStatement& statement);
// help_statement.cc
exec::StatementResult Help(StatementContext& context, const sql::HelpStatement& statement);

// table_lock_statements.cc
exec::StatementResult LockInstance(StatementContext& context,
                                   const sql::LockInstanceStatement& statement);
exec::StatementResult LockTables(StatementContext& context,
                                 const sql::LockTablesStatement& statement);
exec::StatementResult UnlockTables(StatementContext& context);
// flush_statement.cc
exec::StatementResult Flush(StatementContext& context, const sql::FlushStatement& statement);

// table_lock_statements.cc, for DDL statements
using FullName = std::pair<std::string, std::string>;  // The database and the table name.
/// Returns the old and new name of each table that ALTER TABLE ... RENAME or RENAME TABLE renames.
std::vector<std::pair<FullName, FullName>> TablesRenamedBy(Session& session,
                                                           const sql::Statement& tree);
/// Returns the tables and views that a DDL statement creates, alters, truncates or drops, apart
/// from RENAME TABLE and DROP VIEW.
std::vector<FullName> TablesChangedBy(Session& session, const sql::Statement& tree);
/// Returns true if a DDL statement changes only existing temporary tables of the session. That is
/// allowed even on a read-only instance.
bool ChangesTemporaryTablesOnly(Session& session, const sql::Statement& tree);

/// Checks a DDL statement against the session's LOCK TABLES locks and keeps those locks up to date:
/// a renamed table stays locked under its new name. The constructor throws ER_TABLE_NOT_LOCKED
/// (1100), ER_TABLE_NOT_LOCKED_FOR_WRITE (1099) or ER_LOCK_OR_ACTIVE_TRANSACTION (1192) if the
/// locks do not allow the statement.
class LockedTablesDdlGuard {
 public:
  LockedTablesDdlGuard(Session& session, const sql::Statement& tree);
  ~LockedTablesDdlGuard();
  LockedTablesDdlGuard(const LockedTablesDdlGuard&) = delete;
  LockedTablesDdlGuard& operator=(const LockedTablesDdlGuard&) = delete;

  /// Returns true if the locks must be updated by calling Committed() after the commit.
  bool needs_lock_update() const { return !removed_.empty() || !added_.empty(); }
  /// Releases the locks on names that no longer exist, and keeps those on new names.
  void Committed();

 private:
  void LockNewNames(const std::vector<std::pair<FullName, FullName>>& renames);

  Session& session_;
  std::vector<FullName> added_;  // Unlocked again unless the statement commits.
  std::vector<FullName> removed_;
};

// programs/call_statement.cc
exec::StatementResult Call(StatementContext& context, const sql::CallStatement& statement);

// prepared_text_statements.cc
exec::StatementResult PrepareFromText(StatementContext& context,
                                      const sql::PrepareStatement& statement);
exec::StatementResult Deallocate(StatementContext& context,
                                 const sql::DeallocateStatement& statement);

}  // namespace sixfold::server
