// StorageDaemons is the control plane's client of the three storage daemons, on whichever hosts
// they run. It owns their most recent status and the health that is derived from it, and sends
// them administrative commands. Their processes belong to the Supervisor of each host.
//
// All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "core/control/cluster/health/storage_health.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/storage_status.h"

namespace sixfold::control {

class PeerHosts;

class StorageDaemons {
 public:
  /// The arguments must outlive the object.
  StorageDaemons(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                 PeerHosts& peers);
  StorageDaemons(const StorageDaemons&) = delete;

  /// Sends a JSON command to the daemon of an AZ. `done` receives the daemon's reply, even if that
  /// is a refusal.
  void Send(size_t az_index, const std::string& command, Call::Done done);
  void Send(size_t az_index, const std::string& command, uint64_t timeout_ms, Call::Done done);
  /// Does the same for any storage node.
  void SendToNode(const StorageNodeConfig& node, const std::string& command, uint64_t timeout_ms,
                  Call::Done done);
  /// Refreshes the status of the copies and detaches one. `done` receives the daemon's reply, or
  /// FailedPrecondition if the remaining copies would not form a write quorum.
  void DetachIfSafe(size_t az_index, uint64_t copy_id, Call::Done done);
  /// Declares copies lost in one AZ; the daemon stores the declaration only if `confirm` is set.
  /// `done` receives the daemon's reply, or FailedPrecondition if it refuses.
  void DeclareLost(size_t az_index, const std::vector<uint64_t>& copy_ids, bool confirm,
                   Call::Done done);

  /// Returns the names of the AZs whose storage daemons are unreachable.
  std::set<std::string> UnreachableAzs() const;

  StorageMonitor& monitor() { return monitor_; }
  const StorageMonitor& monitor() const { return monitor_; }
  const StorageHealth& health() const { return health_; }

 private:
  const ClusterConfig& config_;
  PeerHosts& peers_;
  OpenCalls calls_;
  StorageHealth health_;
  StorageMonitor monitor_;
};

}  // namespace sixfold::control
