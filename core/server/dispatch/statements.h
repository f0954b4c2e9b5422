// Statements the server itself executes: transactions, SET, SHOW, USE, KILL and administration.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/exec/result_sink.h"
#include "core/server/variables/variable_def.h"
#include "core/sql/ast/ast.h"

namespace sixfold::server {

struct ConstantValue;
class Server;
class Session;
class StatementRunner;
struct StatementRequest;

struct StatementContext {
  StatementRunner& runner;
  Server& server;
  Session& session;
  std::string_view text;  // source of the tree
  exec::ResultSink& sink;
  bool release = false;  // close the connection after the reply
};

// grant_table_changes.cc
/// DELETE from a table that shows what accounts have; false: the target is another one.
bool DeleteGrants(StatementRunner& runner, const StatementRequest& request,
                  exec::StatementResult* result);

// consumer_changes.cc
/// UPDATE of performance_schema.setup_consumers; false: it is another one.
bool UpdateConsumers(StatementRunner& runner, const StatementRequest& request,
                     exec::StatementResult* result);

// transaction_statements.cc
exec::StatementResult StartTransaction(StatementContext& context,
                                       const sql::StartTransactionStatement& statement);
exec::StatementResult Rollback(StatementContext& context, const sql::RollbackStatement& statement);
exec::StatementResult SetTransaction(StatementContext& context,
                                     const sql::SetTransactionStatement& statement);
bool ChainsTransaction(Session& session, sql::YesNo written);
bool ReleasesConnection(Session& session, sql::YesNo written);
/// After a transaction ended: forgets it, and begins the next one of a CHAIN.
void EndTransactionScope(Session& session, bool chain);
/// After a rollback: 1751 and 1752 for those that stay created or dropped.
void WarnOfTemporaryTables(Session& session);

// set_statement.cc
exec::StatementResult SetVariables(StatementContext& context,
                                   const sql::SetVariablesStatement& statement);
/// A given value as one of the variable's; throws what SET says to those it cannot have.
VariableValue ConvertVariable(Session& session, VariableIndex index, const ConstantValue& given,
                              bool global);

// show/show_statement.cc
exec::StatementResult Show(StatementContext& context, const sql::ShowStatement& show);
// show/show_table.cc
exec::StatementResult Describe(StatementContext& context, const sql::DescribeStatement& statement);

// admin_statements.cc
void UseSchema(Session& session, std::string_view schema);
exec::StatementResult Savepoints(StatementContext& context, const sql::Statement& tree);
exec::StatementResult Kill(StatementContext& context, const sql::KillStatement& statement);
exec::StatementResult MaintainTables(StatementContext& context,
                                     const sql::MaintainTableStatement& statement);
exec::StatementResult SetRole(StatementContext& context, const sql::SetRoleStatement& statement);
exec::StatementResult GetDiagnostics(StatementContext& context,
                                     const sql::GetDiagnosticsStatement& statement);
exec::StatementResult ChecksumTables(StatementContext& context,
                                     const sql::MaintainTableStatement& statement);
/// TRUNCATE of sums that performance_schema shows. False: the statement is about another table.
bool TruncateSums(StatementRunner& runner, const sql::TruncateTableStatement& statement);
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

// table_lock_statements.cc, for statements that change definitions
using FullName = std::pair<std::string, std::string>;  // schema, table
/// What ALTER TABLE … RENAME and RENAME TABLE rename, from and to.
std::vector<std::pair<FullName, FullName>> TablesRenamedBy(Session& session,
                                                           const sql::Statement& tree);
/// The tables and views that another change of definitions is about.
std::vector<FullName> TablesChangedBy(Session& session, const sql::Statement& tree);
/// Whether these are temporary tables of the session's: it may change them where no others may.
bool ChangesOwnTablesOnly(Session& session, const sql::Statement& tree);

/// A definition statement of a session that holds table locks. Throws 1100, 1099, 1192 where they
/// do not allow it; locks what is renamed under its new name.
class LockedDefinitions {
 public:
  LockedDefinitions(Session& session, const sql::Statement& tree);
  ~LockedDefinitions();
  LockedDefinitions(const LockedDefinitions&) = delete;
  LockedDefinitions& operator=(const LockedDefinitions&) = delete;

  /// True when locks must follow once the statement is committed.
  bool follows() const { return !gone_.empty() || !added_.empty(); }
  void Committed();

 private:
  void LockNewNames(const std::vector<std::pair<FullName, FullName>>& renames);

  Session& session_;
  std::vector<FullName> added_;  // given back unless the statement is committed
  std::vector<FullName> gone_;
};

// programs/call_statement.cc
exec::StatementResult Call(StatementContext& context, const sql::CallStatement& statement);

// prepared_text_statements.cc
exec::StatementResult PrepareFromText(StatementContext& context,
                                      const sql::PrepareStatement& statement);
exec::StatementResult Deallocate(StatementContext& context,
                                 const sql::DeallocateStatement& statement);

}  // namespace sixfold::server
