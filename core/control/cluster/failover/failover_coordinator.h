// FailoverCoordinator owns the election and the queue of reboots, and routes requests for them to
// the responsible host: a failover goes to the leader, and a reboot to the host of the instance.
//
// All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/cluster/messages/json_struct.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/cluster/failover/reboots.h"
#include "core/control/cluster/failover/writer_watchdog.h"
#include "core/control/host/supervisor/callbacks.h"

namespace sixfold::control {

class InstanceList;
class PeerHosts;

struct FailoverResult {
  std::string writer;  // The id of the new writer.
  uint64_t epoch = 0;  // The epoch with which it opened the volume.
};
JSON_STRUCT(FailoverResult) {
  json.Computed("ok", true);
  JSON_REQUIRED(writer, epoch);
}

class FailoverCoordinator {
 public:
  /// The arguments must outlive the object.
  FailoverCoordinator(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                      TopologyStore& store, const StorageHealth& storage,
                      const InstanceList& instances, PeerHosts& peers);
  FailoverCoordinator(const FailoverCoordinator&) = delete;

  /// Replaces a lost writer. Call it at every poll, after the instances have been polled.
  void Poll();

  /// Makes `target` the writer, or the best reader if `target` is empty. Open transactions get
  /// `drain_timeout_ms` to finish. `done` receives Unavailable if no host is the leader.
  void Failover(const std::string& target, uint64_t drain_timeout_ms,
                const ResultCallback<FailoverResult>& done);
  /// Runs a failover in this host's election, without forwarding the request to the leader. If the
  /// target is on another host and was not ready in that host's last report, the next one decides.
  void FailoverLocally(const std::string& target, uint64_t drain_timeout_ms,
                       const ResultCallback<FailoverResult>& done);
  /// Restarts an instance. `done` runs when the new process is ready, or receives NotFound if there
  /// is no such instance. For a restart in a maintenance window, `maintenance_turn` identifies the
  /// window. If the instance is on another host, that host skips the restart if it has already
  /// restarted the instance in that window.
  void Reboot(const std::string& id, uint64_t drain_timeout_ms, const StatusCallback& done,
              const std::string& maintenance_turn = "");

  /// Calls Election::KeepWriter() on all hosts. Only the leader and this host can refuse.
  void KeepWriter(const std::string& id, const StatusCallback& done);

  bool is_leader() const { return store_.is_leader(); }
  Election& election() { return election_; }
  Reboots& reboots() { return reboots_; }

 private:
  struct PlannedFailover {
    std::string target;
    uint64_t drain_timeout_ms;
    ResultCallback<FailoverResult> done;
    uint64_t requested_ms;
  };

  /// Returns true if the target may have become ready since its host's last report. That ends with
  /// the next report, or when the host counts as unreachable.
  bool AwaitsReport(const PlannedFailover& failover) const;
  void StartOrDefer(PlannedFailover failover);

  const Clock& clock_;
  const ClusterConfig& config_;
  const TopologyStore& store_;
  const InstanceList& instances_;
  PeerHosts& peers_;
  Election election_;
  WriterWatchdog watchdog_;
  Reboots reboots_;
  std::vector<PlannedFailover> deferred_;  // Bounded by the number of API clients.
};

}  // namespace sixfold::control
