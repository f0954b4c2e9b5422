// Decides which statements of a peer's session run on the coordinator.
//
//   ALTER TABLE, CREATE INDEX, OPTIMIZE TABLE, REPAIR TABLE   the coordinator, after a commit
//   XA                                                        the coordinator
//   Replication control, PURGE BINARY LOGS, simulated faults  the coordinator
//   Everything else, including other DDL                      the peer
//
// Only the coordinator can build an index or rebuild a table while other sessions change it. The
// peer runs those statements too, with the table locked, if they depend on its session: on table
// locks, the backup lock, a temporary table or a variable of a stored procedure.
//
// The coordinator hosts a session while the session has an XA branch, a transaction or temporary
// tables there. Meanwhile it runs all statements except those that concern the peer itself.
#pragma once

#include "core/server/dispatch/statement_request.h"

namespace sixfold::server {

class StatementRunner;

enum class CoordinatorRoute {
  kPeer,
  kCoordinator,
  kCoordinatorAfterCommit,  // The peer first commits the session's transaction.
};

/// Returns the route of a statement of a session that the coordinator does not host. Throws
/// ER_NOT_SUPPORTED_YET (1235) for a statement that neither instance can run, and the errors that
/// the session's transaction and locks cause for it.
CoordinatorRoute ChooseCoordinatorRoute(StatementRunner& runner, const StatementRequest& request);

/// Returns the route of a statement of a session that the coordinator hosts. Throws
/// ER_XA_TEMP_TABLE (4091) if the statement names a temporary table of the peer.
CoordinatorRoute ChooseHostedRoute(StatementRunner& runner, const StatementRequest& request);

}  // namespace sixfold::server
