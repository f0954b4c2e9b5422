// NodeMonitor polls the daemons of the additional storage nodes, and combines their status with the
// placement that the first nodes report. All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/cluster/messages/json_struct.h"
#include "core/control/cluster/health/health.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {

struct NodeDescription {
  std::string name;
  std::string az;
  std::string host;  // Empty in a single-host cluster.
  bool first = false;
  std::vector<std::string> mounts;
  /// "active", "joining", "draining", "drained", "unreachable", "lost" or "paused".
  std::string state;
  std::string reason;        // Explains a problem.
  uint64_t pid = 0;          // 0 unless its daemon runs on this host.
  bool rebalancing = false;  // True while ranges move within its AZ.
  uint64_t ranges = 0;
  uint64_t groups = 0;
  uint64_t bytes = 0;
  uint64_t available_bytes = 0;
  uint64_t lag_bytes = 0;    // The durable log that it has not received yet.
  uint64_t moved_bytes = 0;  // The rows that it has copied from other nodes since it started.
  /// The nodes of other AZs that use one of its devices, and may hold copies of the same rows.
  std::vector<std::string> shares_device_with;
};
JSON_STRUCT(NodeDescription) {
  JSON_REQUIRED(name, az, host, first, mounts, state, reason, pid, rebalancing, ranges, groups,
                bytes, available_bytes, lag_bytes, shares_device_with);
}

class NodeMonitor {
 public:
  /// The arguments must outlive the object.
  NodeMonitor(const ClusterConfig& config, StorageDaemons& storage, Supervisor& supervisor)
      : config_(config), storage_(storage), supervisor_(supervisor) {}

  /// Sends the status requests that are due.
  void Poll(uint64_t now_ms);

  /// Returns the placement according to the first node of `az` or, if that is unreachable, of
  /// another AZ. Returns null if no first node answers.
  const PlacementStatus* PlacementOf(const std::string& az) const;
  /// Returns the status of a node whose daemon has answered the last request, or null.
  const StorageStatus* StatusOf(const StorageNodeConfig& node) const;

  /// Describes all nodes, including the first ones.
  std::vector<NodeDescription> Describe() const;
  /// Adds the problems of the additional nodes.
  void Report(Health* health) const;
  size_t IndexOfAz(const std::string& az) const;

 private:
  struct Polled {
    std::optional<StorageStatus> status;  // Empty if the last request has failed.
    uint64_t sent_ms = 0;
    bool pending = false;
  };

  void RequestStatus(const StorageNodeConfig& node);
  NodeDescription DescribeNode(const StorageNodeConfig& node) const;
  std::string StateOf(const StorageNodeConfig& node, const PlacedNodeStatus* placed) const;

  const ClusterConfig& config_;
  StorageDaemons& storage_;
  Supervisor& supervisor_;
  std::map<std::string, Polled> polled_;  // By the name of the node.
};

/// NodeRoster tells the first nodes of this host which additional nodes their AZs should have, and
/// which of those are to be drained.
///
/// The operation that removes a node may run on any host. It renews its request to drain the node
/// with the host of the AZ's first node several times a second. The operation is the durable
/// record, so a request needs none, and expires if it is not renewed. All methods run on the event
/// loop's thread.
class NodeRoster {
 public:
  /// The arguments must outlive the object.
  NodeRoster(const Clock& clock, const ClusterConfig& config, StorageDaemons& storage,
             PeerHosts& peers)
      : clock_(clock), config_(config), storage_(storage), peers_(peers) {}

  /// Makes, renews or withdraws the request to drain a node, on whichever host is responsible.
  void RequestDraining(const StorageNodeConfig& node, bool draining);
  /// Records such a request on the responsible host.
  void SetDraining(const std::string& node, bool draining);
  /// Sends the lists that are due.
  void Poll(uint64_t now_ms);

 private:
  const Clock& clock_;
  const ClusterConfig& config_;
  StorageDaemons& storage_;
  PeerHosts& peers_;
  std::map<std::string, uint64_t> draining_until_ms_;  // By the name of the node.
  uint64_t next_send_ms_ = 0;
};

}  // namespace sixfold::control
