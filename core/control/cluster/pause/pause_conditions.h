// The conditions under which a cluster may pause. Each function returns OK, or FailedPrecondition
// with a clause that names the obstacle.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

class Operations;
struct BackupStatus;
struct Health;

/// Checks that the cluster has `min_acu: 0`, only serverless instances and a single host.
Status CheckConfigAllowsPause(const ClusterConfig& config);

/// Checks that no repair, backup or operation of the cluster needs its processes. `started_us` is
/// the Unix time at which the processes were started.
Status CheckNoBackgroundWork(const std::string& cluster, const Health& health,
                             const BackupStatus& backup, const Operations& operations,
                             int64_t started_us);

/// Evaluates the writer's reply to `scheduled_events`. Returns the Unix time at which a paused
/// cluster must resume to run its next event, or 0 if there is none. An event is an obstacle if it
/// is running or due soon.
StatusOr<int64_t> ResumeTimeForEvents(const StatusOr<std::string>& reply, int64_t now_us);

}  // namespace sixfold::control
