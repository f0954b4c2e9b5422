// CommandRunner executes the MySQL protocol commands of one connection, from the packet to the
// reply. It passes SQL statements to the StatementRunner and COM_STMT_* commands to
// PreparedCommands.
//
// The statements of a multi-statement query run in order. All but the last wait for their commits
// on the worker thread. The last one parks the connection instead: it frees the worker while the
// commit is in flight, and FinishCommit() writes the reply later.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/exec/statement.h"
#include "core/engine/sql/parser.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/mysql/packet_reply_writer.h"
#include "core/server/mysql/prepared_commands.h"
#include "core/server/replication/source/dump_request.h"

namespace sixfold::sql {
struct ExecuteStatement;
}

namespace sixfold::server {

class BinlogDump;
class Channel;
class PlanCache;
class PreparedStatements;
class Server;
class Session;

class CommandRunner {
 public:
  enum class Outcome { kReplied, kParked, kClose };

  CommandRunner(Server& server, Session& session, Channel& channel, CommitListener& listener);
  ~CommandRunner();

  /// Executes the command in `payload` and writes its reply or error to the channel. After kParked,
  /// call FinishCommit() once the listener has been notified. After kClose, close the connection.
  Outcome Run(std::string_view payload);
  /// Completes the command for which Run() returned kParked, and writes its reply.
  Outcome FinishCommit();

  /// Changes the current database, at login and for COM_INIT_DB. Throws SqlError if the database
  /// does not exist or the account may not use it.
  void UseSchema(std::string_view name);
  /// Writes the OK packet that completes a login.
  void ReplyLoggedIn();
  /// Resets the session and discards its prepared statements and cached plans, for
  /// COM_RESET_CONNECTION and COM_CHANGE_USER.
  void Reset();

  /// Returns the dump of the binary log that Run() has started, or null. The connection then serves
  /// nothing else, and closes when the dump ends.
  BinlogDump* binlog_dump() const { return binlog_dump_.get(); }

  PreparedStatements& prepared() { return statements_.prepared_statements(); }
  StatementRunner& statements() { return statements_; }

 private:
  Outcome Dispatch(uint8_t command, std::string_view body);
  /// Writes a command that is not a statement to the general query log.
  void LogCommand(protocol::Command command, std::string_view body);
  Outcome Query(std::string_view body);
  Outcome QueryText(std::string_view text);
  Outcome RunStatements();
  /// Parses the first statement of `text`, subject to KILL and the memory limit.
  sql::ParseResult Parse(std::string_view text, Arena* arena);
  /// Runs the query with a plan from the plan cache. Returns nothing if the query must be parsed
  /// instead.
  std::optional<StatementRunner::Outcome> RunCached();
  StatementRunner::Outcome ExecuteNamed(const sql::ExecuteStatement& statement,
                                        StatementRequest request);
  Outcome InitDb(std::string_view name);
  Outcome FieldList(std::string_view body);
  Outcome SetOption(std::string_view body);
  Outcome Statistics();
  Outcome RunReplicationCommand(protocol::Command command, std::string_view body);
  Outcome KillProcess(std::string_view body);
  /// Returns the next piece of the client's file for LOAD DATA LOCAL. If `first` is true, requests
  /// the file first.
  std::string ReadLocalFile(std::string_view name, bool first);
  void EndCommand();
  void ReplyOk();
  void ReplyEof();

  Server& server_;
  Session& session_;
  Channel& channel_;
  PacketReplyWriter reply_;
  StatementRunner statements_;
  PreparedCommands prepared_;
  std::unique_ptr<PlanCache> plans_;
  ReplicaRegistration replica_;
  std::unique_ptr<BinlogDump> binlog_dump_;
  std::string text_;       // The text of the running query. Syntax trees point into it.
  std::string_view rest_;  // The part of `text_` that has not run yet.
  std::optional<bool> may_have_hints_;       // Computed when `text_` is first parsed.
  std::vector<plan::Parameter> parameters_;  // Reused to avoid allocations.
};

}  // namespace sixfold::server
