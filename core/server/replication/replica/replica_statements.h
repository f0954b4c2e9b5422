// Executes the statements that control and show replication from an external source.
#pragma once

#include <span>

#include "core/server/dispatch/statements.h"
#include "core/server/programs/builtin_routines.h"

namespace sixfold::sql {
struct ReplicaStatement;
}

namespace sixfold::server {

/// Executes CHANGE REPLICATION, START REPLICA, STOP REPLICA, RESET REPLICA or RESET MASTER.
exec::StatementResult ControlReplica(StatementContext& context,
                                     const sql::ReplicaStatement& statement);

/// Writes the result of SHOW REPLICA STATUS (show_replica_status.cc). The caller has checked the
/// privileges.
exec::StatementResult WriteReplicaStatus(StatementContext& context, const sql::ShowStatement& show);

/// Returns the source of mysql.rds_set_external_source and the related procedures
/// (rds_replication_procedures.cc).
std::span<const RoutineSource> RdsReplicationProcedures();

}  // namespace sixfold::server
