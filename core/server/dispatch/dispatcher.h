// Routes a parsed statement to the code that executes it:
//
//   queries and data changes      PlanRunner, in the session's transaction
//   DDL and account management    core/engine/exec/ddl.h, between two implicit commits
//   all other statements          core/server/statements (declared in statements.h)
//
// The Dispatcher neither performs the statement's final commit nor replies. Both are left to the
// StatementRunner.
#pragma once

#include "core/server/dispatch/statement_request.h"
#include "core/server/dispatch/transaction_bracket.h"

namespace sixfold::sql {
struct AlterTableStatement;
}

namespace sixfold::server {

class Committer;
class PlanRunner;
class Server;
class Session;
class StatementMonitor;
class StatementRunner;

class Dispatcher {
 public:
  Dispatcher(StatementRunner& runner, PlanRunner& plans, StatementMonitor& statement_monitor);

  /// Executes the statement and sends its rows to `sink`. Throws SqlError, and in particular
  /// ER_NOT_SUPPORTED_YET (1235) for a statement that MySQL has and Sixfold does not.
  ExecutedStatement Dispatch(const StatementRequest& request, exec::ResultSink& sink);

  /// Rebuilds the table that `alter` names and commits, with the locks and checks of a DDL
  /// statement. The caller checks the privileges. Throws SqlError.
  void RebuildTable(const sql::AlterTableStatement& alter);

 private:
  ExecutedStatement RunQueryOrChange(const StatementRequest& request, exec::ResultSink& sink);
  ExecutedStatement RunExplain(const StatementRequest& request, exec::ResultSink& sink);
  ExecutedStatement RunExecute(const StatementRequest& request, exec::ResultSink& sink);
  ExecutedStatement RunHandler(const StatementRequest& request, exec::ResultSink& sink);
  ExecutedStatement RunCommit(const StatementRequest& request);
  ExecutedStatement RunDdl(const StatementRequest& request, exec::ResultSink& sink);
  /// Runs `body`, which executes the DDL statement `tree`, after the implicit commit.
  ExecutedStatement RunAsDdl(const sql::Statement& tree, TransactionBracket::Body body);
  ExecutedStatement RunTemporaryDdl(const StatementRequest& request, exec::ResultSink& sink);
  void RequireReadWriteTransaction() const;
  exec::StatementResult ExecuteDdl(const StatementRequest& request, exec::ResultSink& sink);
  ExecutedStatement RunServerStatement(const StatementRequest& request, exec::ResultSink& sink);

  StatementRunner& runner_;
  Server& server_;
  Session& session_;
  TransactionBracket& bracket_;
  Committer& committer_;
  PlanRunner& plans_;
  StatementMonitor& monitor_;
};

}  // namespace sixfold::server
