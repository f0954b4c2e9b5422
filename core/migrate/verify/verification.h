// Compares the cluster with the source: the names of all objects, and the definition and the rows
// of each table.
//
// While the cluster follows the source, both sides are read at the same position of the binary log.
// The source's writes are paused until the cluster has applied everything and both sides have their
// snapshots. The pause begins only once the lag is small, and it is limited to a few seconds.
// Replication is never stopped, so an interrupted verification leaves nothing to clean up.
#pragma once

#include <optional>
#include <set>

#include "core/migrate/replication.h"
#include "core/migrate/report.h"
#include "core/migrate/request.h"

namespace sixfold::migrate {

/// Reports an error for each object that the cluster lacks, and a warning for each that only the
/// cluster has. Returns the cluster's objects in the source's databases.
std::set<ObjectName> CompareObjectNames(const Definitions& definitions, Connection& target,
                                        Report& report);

/// Reports each table's checksums, and an error for each difference. `definitions` are the source's
/// current ones. `replication` is null if the cluster does not follow the source. If `since` is
/// set, the rows are known to have been equal at that position, and only the later changes are
/// compared. Returns the position at which the sides are equal, or nullopt if they differ.
std::optional<BinlogPosition> VerifyCluster(const Request& request, const Definitions& definitions,
                                            Replication* replication, Report& report,
                                            const std::optional<BinlogPosition>& since = {});

}  // namespace sixfold::migrate
