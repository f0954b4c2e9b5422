// Runs the statements of one session, from the syntax tree to the reply. It knows no connection
// and no wire protocol: results go to a ReplyWriter.
//
// Run() takes a statement through four steps:
//
//   1. Admit       reset the diagnostics, start the statistics, check the account's limits
//   2. Execute     Dispatcher --> TransactionBracket --> PlanRunner --> core/engine/exec
//   3. Commit      Committer, if the statement ends its transaction
//   4. Reply       ReplyWriter
//
// Success is reported only after the commit is durable. A commit whose outcome is unknown gets no
// reply, because neither success nor an error would be true: the session must end instead.
//
// One thread at a time calls a StatementRunner.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <utility>

#include "core/server/dispatch/committer.h"
#include "core/server/dispatch/dispatcher.h"
#include "core/server/dispatch/plan_runner.h"
#include "core/server/dispatch/reply_writer.h"
#include "core/server/dispatch/statement_request.h"
#include "core/server/dispatch/transaction_bracket.h"
#include "core/server/monitor/statement_monitor.h"

namespace sixfold::sql {
struct Expression;
}

namespace sixfold::server {

class CoordinatorSession;
class PreparedStatements;
class Server;
class Session;
class SessionPrograms;
class WriteForwarder;

class StatementRunner {
 public:
  enum class Outcome {
    kReplied,  // The statement succeeded.
    kParked,   // The commit is in flight. Call FinishCommit() once the listener has been notified.
    kFailed,   // The statement failed, and the error has been reported.
    kClose,    // The session must end.
  };

  class ParameterScope;

  /// All arguments must outlive the runner. Without a `listener`, every commit blocks the calling
  /// thread and Run() never returns kParked.
  StatementRunner(Server& server, Session& session, ReplyWriter& reply,
                  CommitListener* listener = nullptr);
  ~StatementRunner();

  /// Runs a top-level statement and reports its result or error to the ReplyWriter.
  Outcome Run(const StatementRequest& request);

  /// Completes and reports the statement for which Run() returned kParked.
  Outcome FinishCommit();

  /// Runs a statement of a stored program and waits for its commit, if it has one. Its rows go to
  /// `request.sink` or, if that is null, to the ReplyWriter as a result set of their own. Throws
  /// SqlError.
  exec::StatementResult RunInProgram(const StatementRequest& request);

  /// Evaluates the expressions of a DoStatement and sends their values to `request.sink`.
  /// `request.slot` must provide a place for the plan. In autocommit mode, commits the changes of
  /// stored functions. Throws SqlError.
  exec::StatementResult EvaluateExpressions(const StatementRequest& request);

  /// Parses and runs a query that the server itself has composed, as SHOW does. `where`, if given,
  /// is a condition of the running statement and becomes the query's WHERE clause. Throws SqlError.
  exec::StatementResult RunInternal(const std::string& sql, exec::ResultSink& sink,
                                    sql::Expression* where = nullptr);

  /// Starts the reply to a command. Call it before ReplyOk() or ReplyError().
  void BeginCommand();

  /// Reports the success of a command that is not a statement, such as COM_PING.
  void ReplyOk();

  /// Reports an error and adds it to the diagnostics area.
  void ReplyError(const SqlError& error);

  /// Reports an error that kept a statement from starting, such as a syntax error. Clears the
  /// diagnostics area first.
  void ReplyStatementError(const SqlError& error);

  /// Closes the session on the writer to which this one has forwarded statements, if there is one.
  void EndForwarding();
  /// Returns true if this instance does not yet show a forwarded change that the session must see.
  bool awaits_replication() const;

  /// Returns the values of the `?` markers or program variables of the innermost running statement.
  std::span<const plan::Parameter> parameters() const { return parameters_; }

  /// Returns the EXECUTE statement that supplied parameters(), or null.
  const sql::ExecuteStatement* execute() const { return execute_; }

  Server& server() { return server_; }
  Session& session() { return session_; }
  TransactionBracket& bracket() { return bracket_; }
  Committer& committer() { return committer_; }
  Dispatcher& dispatcher() { return dispatcher_; }
  /// Returns null unless the process has started with `engine_mode: multimaster`.
  CoordinatorSession* coordinator() { return coordinator_.get(); }
  SessionPrograms& programs() { return *programs_; }
  PreparedStatements& prepared_statements() { return *prepared_statements_; }
  ReplyWriter& reply() { return *reply_; }

  /// Sends the replies of later statements to `reply`. No statement may be running.
  void set_reply(ReplyWriter& reply) { reply_ = &reply; }

 private:
  /// Holds the result of the top-level statement from its execution until its reply.
  struct PendingReply {
    ExecutedStatement statement;
    bool has_rows = false;
    bool more_results = false;
    uint64_t rows_sent = 0;
  };

  /// Performs step 1. Returns false if a newer writer has fenced this instance, which must then not
  /// reply at all.
  bool Admit(const StatementRequest& request);
  /// Performs step 2, and repeats it if a table definition changed while the statement ran.
  void ExecuteWithRetries(const StatementRequest& request);
  /// Executes a top-level statement, through the WriteForwarder if the session forwards writes.
  ExecutedStatement Dispatch(const StatementRequest& request, exec::ResultSink& sink);
  Outcome CommitAndReply(bool may_park);
  Outcome ReplyToCommit(txn::CommitResult result);
  Outcome ReplySuccess();
  Outcome Fail(const SqlError& error);

  Server& server_;
  Session& session_;
  ReplyWriter* reply_;
  CommitListener* const listener_;
  StatementMonitor monitor_;
  TransactionBracket bracket_;
  Committer committer_;
  const std::unique_ptr<SessionPrograms> programs_;
  const std::unique_ptr<PreparedStatements> prepared_statements_;
  PlanRunner plans_;
  Dispatcher dispatcher_;
  std::unique_ptr<WriteForwarder> forwarder_;  // Null until the session uses write forwarding.
  std::unique_ptr<CoordinatorSession> coordinator_;

  PendingReply pending_;
  uint32_t conditions_at_start_ = 0;  // The size of the diagnostics area when the statement began.
  std::span<const plan::Parameter> parameters_;
  const sql::ExecuteStatement* execute_ = nullptr;
};

/// Sets the runner's parameters() and execute() while a statement runs, and then restores those of
/// the enclosing statement.
class StatementRunner::ParameterScope {
 public:
  ParameterScope(StatementRunner& runner, std::span<const plan::Parameter> parameters,
                 const sql::ExecuteStatement* execute)
      : runner_(runner),
        outer_parameters_(std::exchange(runner.parameters_, parameters)),
        outer_execute_(std::exchange(runner.execute_, execute)) {}
  ParameterScope(const ParameterScope&) = delete;
  ParameterScope& operator=(const ParameterScope&) = delete;
  ~ParameterScope() {
    runner_.parameters_ = outer_parameters_;
    runner_.execute_ = outer_execute_;
  }

 private:
  StatementRunner& runner_;
  const std::span<const plan::Parameter> outer_parameters_;
  const sql::ExecuteStatement* const outer_execute_;
};

}  // namespace sixfold::server
