// PreparedCommands: the binary protocol's prepared statements of one connection (COM_STMT_PREPARE …
// COM_STMT_RESET), from packet to reply. A cursor's rows are computed when it is opened and kept;
// fetches send them.
//
// Bodies are packets without their first byte. What is wrong is thrown.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "core/exec/statement.h"
#include "core/protocol/execute_request.h"
#include "core/server/dispatch/statement_runner.h"

namespace sixfold::server {

class Channel;
class PacketReplyWriter;
class PreparedStatements;
class Server;
class Session;
struct Prepared;

class PreparedCommands {
 public:
  PreparedCommands(StatementRunner& runner, Channel& channel, PacketReplyWriter& reply);

  /// One that came from another process is planned when it is run first. Null: does nothing.
  void Complete(Prepared* prepared);

  void Prepare(std::string_view text);
  StatementRunner::Outcome Execute(std::string_view body);
  void Fetch(std::string_view body);
  void Reset(std::string_view body);
  void Close(std::string_view body);
  /// Never answered; what is wrong shows at the execute.
  void AddLongData(std::string_view body);

 private:
  Prepared& Find(std::string_view body, std::string_view command);
  void WriteParameters(uint32_t count);
  StatementRunner::Outcome OpenCursor(Prepared& prepared, StatementRequest request);

  Server& server_;
  Session& session_;
  StatementRunner& runner_;
  Channel& channel_;
  PacketReplyWriter& reply_;
  PreparedStatements& statements_;
  protocol::ExecuteRequest execute_;         // reused
  std::vector<plan::Parameter> parameters_;  // reused
  Arena parameter_arena_;
};

}  // namespace sixfold::server
