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
class InstanceList;
class PeerHosts;

/// Checks that the cluster has `min_acu: 0` and only serverless instances.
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

/// Adds the hosts that do not report to the health of a paused cluster, which is writable only if
/// the other hosts have two AZs and an instance.
void ReportPausedHosts(const ClusterConfig& config, const PeerHosts& peers, Health* health);

/// ClientActivity follows the instances' status pages to tell when clients last used a cluster. The
/// pages count the work done, so even a connection that opens and closes between two polls is seen.
class ClientActivity {
 public:
  /// The cluster counts as used at `now_ms`. `instances` must outlive the object.
  ClientActivity(const InstanceList& instances, uint64_t now_ms)
      : instances_(instances), worked_ms_(now_ms), used_ms_(now_ms) {}

  /// Examines the pages that the instances were last polled for. Returns true if there is a
  /// connection now, or has been one since the previous call.
  bool Observe(uint64_t now_ms);
  /// Restarts the idle time.
  void RecordUse(uint64_t now_ms) { used_ms_ = now_ms; }

  /// Returns the monotonic time at which the cluster last had a connection or another use.
  uint64_t used_ms() const { return used_ms_; }
  /// Returns true if an instance worked for a client shortly before the last Observe().
  bool working() const { return working_; }
  uint64_t sessions() const { return sessions_; }

 private:
  const InstanceList& instances_;
  uint64_t work_ = 0;  // The sum of the pages' counters.
  uint64_t sessions_ = 0;
  uint64_t worked_ms_;
  uint64_t used_ms_;
  bool working_ = true;
};

}  // namespace sixfold::control
