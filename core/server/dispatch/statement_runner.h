// StatementRunner: one statement from tree to reply. It sends any SqlError to the client.
//
//   queries and data changes   core/exec, inside the session's transaction
//   DDL, accounts              core/exec/ddl.h, in a transaction of its own (implicit commits)
//   everything else            the *_statements.cc files here
//
// The reply is written when the statement's commit is decided. The last statement of a command does
// not wait for that: Run() answers kParked and FinishCommit() writes the reply later. A commit
// whose outcome is unknown is never answered: the connection closes.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "core/exec/result_sink.h"
#include "core/server/monitor/statement_measures.h"
#include "core/server/mysql/wire_sink.h"

namespace sixfold {
class SqlError;
}
namespace sixfold::exec {
class PreparedStatement;
}
namespace sixfold::plan {
struct Parameter;
}
namespace sixfold::txn {
class InstanceLock;
}
namespace sixfold::sql {
struct ExecuteStatement;
struct Expression;
struct QueryExpression;
struct Statement;
}  // namespace sixfold::sql

namespace sixfold::server {

class Connection;
class Server;
class Session;
class SessionPrograms;
class StatementDigest;
struct CachedPlan;

/// These ask about the statement before: it stays what SHOW WARNINGS shows.
bool KeepsDiagnostics(const sql::Statement& tree);

struct StatementRequest {
  const sql::Statement* tree = nullptr;
  std::string_view text;            // the tree's source
  std::string_view statement_text;  // this statement of it
  bool last = true;                 // nothing follows in this command: may park
  WireSink::Protocol protocol = WireSink::Protocol::kText;
  /// COM_STMT_EXECUTE and EXECUTE: planned before.
  exec::PreparedStatement* prepared = nullptr;
  std::span<const plan::Parameter> parameters;
  /// EXECUTE … USING: the user variables they come from. May be null.
  const sql::ExecuteStatement* execute = nullptr;
  /// A text statement of the plan cache: run its plan, or make it.
  CachedPlan* cached = nullptr;
  /// Where the digest of a prepared statement is kept. May be null.
  StatementDigest** digest = nullptr;
  /// Its Prepared::instance; 0: it is none.
  uint64_t instance = 0;
  /// A statement of a stored program: its plan, made by its first run, is kept here.
  std::unique_ptr<exec::PreparedStatement>* kept = nullptr;
  /// Rows go here instead of to the client (cursors).
  exec::ResultSink* sink = nullptr;
};

class StatementRunner {
 public:
  enum class Outcome { kReplied, kParked, kFailed, kClose };

  using Request = StatementRequest;

  StatementRunner(Server& server, Connection& connection, Session& session);
  ~StatementRunner();

  Outcome Run(const Request& request);
  Outcome FinishCommit();

  /// A statement of a stored program, run while the statement that called the program is. Its
  /// commit is decided when it returns; rows without a sink go to the client as a result set of
  /// their own. Throws.
  exec::StatementResult RunInProgram(const Request& request);
  /// Runs a DoStatement that gives values, and commits what functions it calls have changed.
  exec::StatementResult RunValues(const Request& request);
  /// What `?` and the variables of the running program stand for in the current statement.
  std::span<const plan::Parameter> parameters() const { return parameters_; }
  /// Where the current statement's `?` come from, if from user variables; else null.
  const sql::ExecuteStatement* execute() const { return execute_; }
  bool binary() const { return protocol_ == WireSink::Protocol::kBinary; }
  /// OUT parameters that stand for `?` of the binary protocol: a result set with one row.
  void SendOutParameters(std::span<const plan::ResultColumn> columns, const types::RowBatch& row);

  /// Between these two, statements belong to the one that called a function or fired a trigger:
  /// they run in its transaction and each is undone by itself.
  void EnterFunction() { ++function_depth_; }
  void LeaveFunction() { --function_depth_; }
  bool in_function() const { return function_depth_ > 0; }
  /// The client must not hear from this connection again.
  bool outcome_unknown() const { return outcome_unknown_; }
  SessionPrograms& programs() { return *programs_; }
  /// Rows that programs give go there instead of to the client.
  void set_program_rows(exec::ResultSink* sink) { program_rows_ = sink; }

  /// What is in the output buffer now was written before the command: an error leaves it alone.
  void BeginCommand();
  /// An error before the statement could begin (syntax): clears the diagnostics first.
  void ReplyStatementError(const SqlError& error);
  /// Writes an error reply and notes it in the diagnostics.
  void ReplyError(const SqlError& error);
  /// An OK without rows, with what the session has changed.
  void ReplyOk(uint64_t affected = 0, uint64_t insert_id = 0, std::string_view info = {});
  /// Parses and runs one query of the server's own (SHOW), its rows to the sink. `where`: a
  /// condition of the running statement, with its parameters and variables, that becomes the WHERE
  /// of the query.
  exec::StatementResult RunInternal(const std::string& sql, exec::ResultSink& sink,
                                    sql::Expression* where = nullptr);

  Server& server() { return server_; }
  Connection& connection() { return connection_; }
  Session& session() { return session_; }

  /// Commits what is open, waiting for the outcome; throws 1290 and 1836, sets closing for unknown.
  void CommitAndWait(bool chain = false);
  /// What the statement did cannot be known: closes the connection without an answer.
  [[noreturn]] void GiveUpOutcome();

 private:
  struct CommitWait;
  /// What is left to say once the commit is decided.
  struct Pending {
    exec::StatementResult result;
    bool has_rows = false;
    uint16_t status_extra = 0;
    bool more = false;
    bool release = false;  // COMMIT RELEASE
    bool chain = false;
    uint64_t rows_sent = 0;
    uint16_t error = 0;
  };

  Outcome RunGuarded(const Request& request);
  void Answer(const Request& request, bool* commit);
  exec::StatementResult Dispatch(const Request& request, exec::ResultSink& sink, bool* commit);
  exec::StatementResult RunExec(const Request& request, exec::ResultSink& sink, bool* commit);
  exec::StatementResult RunPlanned(const Request& request, exec::ResultSink& sink, bool* commit);
  exec::StatementResult RunDdl(const Request& request, exec::ResultSink& sink, bool* commit);
  exec::StatementResult InTransaction(const std::function<exec::StatementResult()>& body,
                                      bool* commit);
  /// Runs `body`, and reports a refused allocation as ER_OUT_OF_RESOURCES (1041).
  exec::StatementResult WithinMemoryLimit(const std::function<exec::StatementResult()>& body);
  exec::StatementResult InCallersTransaction(const std::function<exec::StatementResult()>& body);
  exec::StatementResult ExecutePrepared(const Request& request, exec::ResultSink& sink);
  exec::StatementResult ExecutePlan(exec::PreparedStatement& plan, const Request& request,
                                    exec::ResultSink& sink);
  void RequireUnusedTargets(const exec::PreparedStatement& plan) const;
  exec::StatementResult RunKept(const Request& request, exec::ResultSink& sink);
  WireSink ClientSink(WireSink::Protocol protocol);
  exec::StatementResult DispatchInProgram(const Request& request, WireSink& client);
  exec::StatementResult AnswerInProgram(const Request& request, WireSink& client);
  void EndProgramRows(const WireSink& sink);
  /// Neither a statement of a stored program, nor one that another statement has called.
  bool runs_clients_statement() const;
  void EnterStage(std::string_view state);
  void LockForChange();
  void RequireCommitAllowed();
  Outcome Commit(bool may_park);
  Outcome CommitDecided(int result);
  void WriteReply();

  Server& server_;
  Connection& connection_;
  Session& session_;
  std::shared_ptr<CommitWait> wait_;
  std::unique_ptr<txn::InstanceLock> change_lock_;  // of a definition until it is committed
  Pending pending_;
  StatementMeasures measures_;
  std::unique_ptr<SessionPrograms> programs_;
  std::span<const plan::Parameter> parameters_;  // of the statement that runs
  const sql::ExecuteStatement* execute_ = nullptr;
  WireSink::Protocol protocol_ = WireSink::Protocol::kText;
  uint32_t known_conditions_ = 0;  // in the diagnostics when the statement began
  int function_depth_ = 0;
  exec::ResultSink* program_rows_ = nullptr;
  std::vector<exec::PreparedStatement*> active_;  // being executed: callers before the called
  bool outcome_unknown_ = false;
  bool flushed_ = false;  // something of this reply has left
  size_t reply_start_ = 0;
  uint8_t reply_sequence_ = 0;
};

}  // namespace sixfold::server
