// Finds the end of the source's writes for a cutover.
#pragma once

#include "core/migrate/replication.h"
#include "core/migrate/report.h"
#include "core/migrate/request.h"

namespace sixfold::migrate {

/// Throws if the account could not make the source read-only, or if that would not stop the writes
/// because the source is a replica. Changes nothing.
void RequireEffectiveReadOnly(Connection& source, const SourceServer& server);

/// Throws if the source has uncommitted changes, is a replica that has not caught up, or its binary
/// log has grown since `position`. Warns if it can still change.
void RequireIdleSource(Connection& source, const SourceServer& server,
                       const BinlogPosition& position, Report& report);

/// Sets read_only on the source, and also super_read_only where that exists.
void MakeSourceReadOnly(Connection& source, const SourceServer& server, Report& report);

/// Waits until the source has stopped writing and the cluster has applied its last transaction.
/// The source must have no uncommitted changes, and its binary log must have been idle for five
/// seconds, or for one second if it is read-only. If it is a replica, it must have caught up.
/// Throws after `timeout_s` seconds.
BinlogPosition WaitForLastTransaction(Connection& source, const SourceServer& server,
                                      Replication& replication, double timeout_s, Report& report);

}  // namespace sixfold::migrate
