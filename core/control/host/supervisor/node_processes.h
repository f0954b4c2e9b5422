// NodeProcesses keeps a storage daemon running for each additional storage node (`azs[].nodes`) of
// this host. Nodes come and go while the cluster runs. The files of a node that has left are
// deleted once its daemon has exited. All methods run on the event loop's thread.
#pragma once

#include <map>
#include <string>

#include "core/base/runtime/blocking_call.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/supervisor/process_table.h"

namespace sixfold::control {

class NodeProcesses {
 public:
  /// Starts nothing. The arguments must outlive the object.
  NodeProcesses(const ClusterConfig& config, ProcessTable& table)
      : config_(config), table_(table) {}
  /// Waits for the deletions that have begun, because the next sixfoldd would not know of them.
  ~NodeProcesses() {
    for (const auto& [name, node] : nodes_) node.removal.Wait();
  }

  /// Starts the daemons of new nodes, and stops those of nodes that have left the configuration.
  /// Call it only while the cluster is neither paused nor stopping.
  void Sync();

  /// Deletes the files of the nodes that have left and exited. Returns true if no deletion runs, so
  /// that the destructor would not wait.
  bool PollRemovals();
  /// Records that a node has formatted its disks. Until then, its daemon starts with --create.
  /// Afterward, an empty mount counts as a disk that is missing.
  void RecordCreated(const std::string& node);

  /// Returns true for a node of this host, until it has left and its files have been deleted.
  bool Has(const std::string& node) const { return nodes_.contains(node); }

 private:
  struct Node {
    StorageNodeConfig config;
    bool leaving = false;
    BlockingCall removal;
  };

  /// Returns true once the daemon of a leaving node has exited and the deletion has ended.
  bool PollRemoval(Node& node);

  const ClusterConfig& config_;
  ProcessTable& table_;
  std::map<std::string, Node> nodes_;
};

}  // namespace sixfold::control
