// NodeService adds and removes the additional storage nodes of a running cluster
// (docs/how-to/storage-nodes.md). The storage daemons decide which ranges move, and move them. This
// class keeps the configuration, the processes and the daemons in step.
//
// Invariants
// 1. A node is in the applied configuration before it receives a range.
// 2. It leaves the configuration only when no reader needs it. Its files are then deleted.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <string>

#include "core/control/cluster/reconfigure/spec_editor.h"
#include "core/control/host/nodes/node_task.h"

namespace sixfold::control {

class NodeService {
 public:
  struct Dependencies {
    EventLoop& loop;
    const Clock& clock;
    const ClusterConfig& config;
    StorageDaemons& storage;
    PeerHosts& peers;
    Supervisor& supervisor;
    Reconfigurer& reconfigurer;
    SpecEditor& editor;
    Operations& operations;
    /// Returns an error while the cluster cannot take a new node, for example during an upgrade.
    std::function<Status()> check_can_grow;
  };

  /// Registers the operations, and the check of changed nodes. The dependencies must outlive the
  /// object.
  explicit NodeService(Dependencies dependencies);

  /// Describes all nodes, after refreshing the status of the first nodes.
  void List(const ResultCallback<std::vector<NodeDescription>>& done);
  /// Starts to add a node. The operation ends when the ranges of its AZ are spread evenly.
  void Add(const StorageNodeConfig& node, const ResultCallback<OperationRecord>& done);
  /// Starts to move the ranges off a node and to remove it. A node that is unreachable is removed
  /// only if `lost` is true. Its ranges are then rebuilt from the other AZs.
  StatusOr<OperationRecord> Remove(const std::string& name, bool lost);
  /// Starts, stops and polls the nodes' daemons, and tells the first nodes about them.
  void Poll(uint64_t now_ms);

  const NodeMonitor& monitor() const { return monitor_; }
  NodeRoster& roster() { return roster_; }

 private:
  Status CheckIsNotBeingRemoved(const std::string& name) const;
  Status CheckCanAdd(const StorageNodeConfig& node) const;
  Status CheckCanRebuild(const StorageNodeConfig& node) const;
  Status CheckChange(const ClusterConfig& wanted) const;
  Status CheckNewNode(const StorageNodeConfig& node) const;
  Status CheckRemovedNode(const StorageNodeConfig& node) const;

  const Dependencies parts_;
  const ClusterConfig& config_;
  NodeMonitor monitor_;
  NodeRoster roster_;
};

}  // namespace sixfold::control
