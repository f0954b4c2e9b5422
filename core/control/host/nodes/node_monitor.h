// NodeMonitor polls the daemons of the additional storage nodes, and combines their status with the
// placement that the first nodes report. All methods run on the event loop's thread.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/control/cluster/health/health.h"
#include "core/control/host/nodes/node_description.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {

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

 private:
  struct Polled {
    std::optional<StorageStatus> status;  // Empty if the last request has failed.
    uint64_t sent_ms = 0;
    bool pending = false;
  };

  void RequestStatus(const StorageNodeConfig& node);
  size_t IndexOfAz(const std::string& az) const;
  NodeDescription DescribeNode(const StorageNodeConfig& node) const;
  std::string StateOf(const StorageNodeConfig& node, const PlacedNodeStatus* placed) const;

  const ClusterConfig& config_;
  StorageDaemons& storage_;
  Supervisor& supervisor_;
  std::map<std::string, Polled> polled_;  // By the name of the node.
};

}  // namespace sixfold::control
