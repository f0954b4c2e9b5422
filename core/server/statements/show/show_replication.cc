// Checks the privileges of the SHOW statements for binary logs and replication, and runs them.
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/replication/replica/replica_statements.h"
#include "core/server/replication/source/binlog_statements.h"
#include "core/server/server.h"
#include "core/server/statements/show/show_statements.h"

namespace sixfold::server {
namespace {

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
  return ListBinaryLogs(context);
}

exec::StatementResult ShowMasterStatus(StatementContext& context) {
  RequireReplicationClient(context);
  return ListBinlogPosition(context);
}

exec::StatementResult ShowReplicas(StatementContext& context) {
  RequireReplicationSlave(context);
  return ListConnectedReplicas(context);
}

exec::StatementResult ShowReplicaStatus(StatementContext& context, const sql::ShowStatement& show) {
  RequireReplicationClient(context);
  return WriteReplicaStatus(context, show);
}

exec::StatementResult ShowLogEvents(StatementContext& context, const sql::ShowStatement& show) {
  RequireReplicationSlave(context);
  return ListBinlogEvents(context, show);
}

}  // namespace sixfold::server
