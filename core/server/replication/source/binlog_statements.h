// Executes the statements that display and maintain the binary log. The caller of a SHOW function
// checks the privileges. Every function throws SqlError on failure.
#pragma once

#include "core/server/dispatch/statements.h"

namespace sixfold::server {

/// Executes SHOW BINARY LOGS. Throws ER_NO_BINARY_LOGGING (1381) if the log is off.
exec::StatementResult ListBinaryLogs(StatementContext& context);
/// Executes SHOW MASTER STATUS.
exec::StatementResult ListBinlogPosition(StatementContext& context);
/// Executes SHOW REPLICAS, which lists the replicas that are connected to this instance.
exec::StatementResult ListConnectedReplicas(StatementContext& context);
/// Executes SHOW BINLOG EVENTS, or SHOW RELAYLOG EVENTS, whose result is always empty.
exec::StatementResult ListBinlogEvents(StatementContext& context, const sql::ShowStatement& show);

exec::StatementResult PurgeBinaryLogs(StatementContext& context,
                                      const sql::PurgeBinaryLogsStatement& statement);
/// Starts a new file for FLUSH LOGS. Does nothing if the log is off. On a reader, it does nothing
/// unless `required` is true, and then throws ER_OPTION_PREVENTS_STATEMENT (1290).
void FlushBinaryLog(Server& server, bool required);

}  // namespace sixfold::server
