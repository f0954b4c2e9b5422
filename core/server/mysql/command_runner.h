// CommandRunner: the commands of one connection, from packet to reply. Statements go on to the
// StatementRunner, the binary protocol's prepared statements to PreparedCommands.
//
// Multi-statement texts run one statement after the other; all but the last wait for their commit
// in the worker (bracketed), the last one parks the connection, and FinishCommit() writes its
// reply.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/exec/statement.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/mysql/packet_reply_writer.h"
#include "core/server/mysql/prepared_commands.h"
#include "core/sql/parser.h"

namespace sixfold::sql {
struct ExecuteStatement;
}

namespace sixfold::server {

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

  Outcome Run(std::string_view payload);
  /// The parked commit is decided.
  Outcome FinishCommit();

  /// Login and COM_INIT_DB; throws.
  void UseSchema(std::string_view name);
  void ReplyLoggedIn();
  /// COM_RESET_CONNECTION, COM_CHANGE_USER.
  void Reset();

  PreparedStatements& prepared() { return statements_.prepared_statements(); }
  StatementRunner& statements() { return statements_; }

 private:
  Outcome Dispatch(uint8_t command, std::string_view body);
  /// Commands that are no statements, for the general log.
  void LogCommand(protocol::Command command, std::string_view body);
  Outcome Query(std::string_view body);
  Outcome QueryText(std::string_view text);
  Outcome RunStatements();
  /// Parses the first statement of `text`, subject to KILL and the memory limit.
  sql::ParseResult Parse(std::string_view text, Arena* arena);
  /// The plan cache's way; nothing: parse the text.
  std::optional<StatementRunner::Outcome> RunCached();
  StatementRunner::Outcome ExecuteNamed(const sql::ExecuteStatement& statement,
                                        StatementRequest request);
  Outcome InitDb(std::string_view name);
  Outcome FieldList(std::string_view body);
  Outcome SetOption(std::string_view body);
  Outcome Statistics();
  Outcome KillProcess(std::string_view body);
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
  std::string text_;                         // of the command being run; trees point into it
  std::string_view rest_;                    // of text_, statements not run yet
  std::optional<bool> may_have_hints_;       // of text_, once it is parsed
  std::vector<plan::Parameter> parameters_;  // reused
};

}  // namespace sixfold::server
