// Executes the SHOW statements for binary logs and replication. Sixfold has neither, so they return
// empty result sets, and SHOW BINARY LOGS returns an error.
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/server.h"
#include "core/server/statements/show/show_statements.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::server {
namespace {

exec::StatementResult EmptyResult(StatementContext& context,
                                  std::initializer_list<ResultColumnSpec> columns) {
  ResultRows rows(context.sink, columns);
  return rows.Finish();
}

void RequireReplicationClient(StatementContext& context) {
  Accounts& accounts = context.server.accounts();
  if (accounts.HasGlobal(context.session, catalog::Privilege::kSuper) ||
      accounts.HasGlobal(context.session, catalog::Privilege::kReplicationClient)) {
    return;
  }
  throw MakeError(ErrorCode::kSpecificAccessDeniedError, "SUPER, REPLICATION CLIENT");
}

void RequireReplicationSlave(StatementContext& context) {
  context.server.accounts().RequireGlobal(context.session, catalog::Privilege::kReplicationSlave);
}

}  // namespace

exec::StatementResult ShowBinaryLogs(StatementContext& context) {
  RequireReplicationClient(context);
  throw MakeError(ErrorCode::kNoBinaryLogging);
}

exec::StatementResult ShowMasterStatus(StatementContext& context) {
  RequireReplicationClient(context);
  return EmptyResult(context, {{"File", 512},
                               {"Position", 21, ResultType::kBigInt},
                               {"Binlog_Do_DB", 255},
                               {"Binlog_Ignore_DB", 255},
                               {"Executed_Gtid_Set"}});
}

exec::StatementResult ShowReplicas(StatementContext& context) {
  RequireReplicationSlave(context);
  return EmptyResult(context, {{"Server_Id", 11, ResultType::kInt},
                               {"Host", 255},
                               {"Port", 8, ResultType::kInt},
                               {"Source_Id", 11, ResultType::kInt},
                               {"Replica_UUID", 36}});
}

exec::StatementResult ShowReplicaStatus(StatementContext& context) {
  RequireReplicationClient(context);
  return EmptyResult(context, {{"Replica_IO_State"}});
}

exec::StatementResult ShowLogEvents(StatementContext& context) {
  RequireReplicationSlave(context);
  return EmptyResult(context, {{"Log_name", 20},
                               {"Pos", 12, ResultType::kBigInt},
                               {"Event_type", 20},
                               {"Server_id", 11, ResultType::kInt},
                               {"End_log_pos", 12, ResultType::kBigInt},
                               {"Info", 20}});
}

}  // namespace sixfold::server
