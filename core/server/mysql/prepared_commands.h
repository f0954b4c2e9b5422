// PreparedCommands executes the COM_STMT_* commands of one connection, which implement prepared
// statements in the binary protocol. All rows of a cursor are computed and stored when it is
// opened, and COM_STMT_FETCH sends them.
//
// Each `body` is the payload of a packet without its command byte. The methods write their replies
// to the channel and throw SqlError on failure.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/exec/statement.h"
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

  /// Parses and plans a statement that migrated from another process, before its first execution.
  /// Does nothing if that has been done or if `prepared` is null.
  void Complete(Prepared* prepared);

  /// Executes COM_STMT_PREPARE.
  void Prepare(std::string_view sent);
  /// Executes COM_STMT_EXECUTE, which opens a cursor if the client requests one.
  StatementRunner::Outcome Execute(std::string_view body);
  /// Executes COM_STMT_FETCH. Closes the cursor after its last row.
  void Fetch(std::string_view body);
  /// Executes COM_STMT_RESET, which closes the cursor and discards long data.
  void Reset(std::string_view body);
  /// Executes COM_STMT_CLOSE, which has no reply. Ignores an unknown statement ID.
  void Close(std::string_view body);
  /// Executes COM_STMT_SEND_LONG_DATA, which has no reply. Ignores a truncated request and an
  /// unknown statement ID. The next execution fails if the parameter does not exist, or if the data
  /// exceeds max_allowed_packet or the memory limit.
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
  protocol::ExecuteRequest execute_;         // Reused to avoid allocations.
  std::vector<plan::Parameter> parameters_;  // Reused to avoid allocations.
  Arena parameter_arena_;
};

}  // namespace sixfold::server
