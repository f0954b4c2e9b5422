// NodeProcesses keeps a storage daemon running for each additional storage node (`azs[].nodes`) of
// this host. Nodes come and go while the cluster runs. The files of a node that has left are
// deleted once its daemon has exited. All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/supervisor/supervised.h"

namespace sixfold::control {

class NodeProcesses {
 public:
  using MakeSpec = std::function<ProcessSpec(const StorageNodeConfig& node)>;

  /// Starts nothing. The arguments must outlive the object.
  NodeProcesses(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                ControlState& state, MakeSpec make_spec)
      : loop_(loop),
        clock_(clock),
        config_(config),
        state_(state),
        make_spec_(std::move(make_spec)) {}

  /// Starts the daemons of the configured nodes, or adopts those in `recorded`.
  void Start(const std::map<std::string, ProcessIdentity>& recorded);
  /// Starts the daemons of new nodes, and stops those of nodes that have left the configuration.
  /// Call it only while the cluster is neither paused nor stopping.
  void Sync();

  /// Records that a node has formatted its disks. Until then, its daemon starts with --create.
  /// Afterward, an empty mount counts as a disk that is missing.
  void RecordCreated(const std::string& node);

  /// Returns the daemon of a node, or null. A removed node has one until that has exited.
  Supervised* Find(const std::string& node) const;
  std::vector<Supervised*> Processes() const;

 private:
  struct Daemon {
    StorageNodeConfig node;
    std::unique_ptr<Supervised> process;
    bool leaving = false;
  };

  /// Returns the daemon of `node`, which is created but not started if there is none.
  Daemon& DaemonOf(const StorageNodeConfig& node);
  void RetireUnconfigured();
  Status RemoveFiles(const StorageNodeConfig& node) const;
  std::string CreationMarker(const std::string& node) const;

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  ControlState& state_;
  const MakeSpec make_spec_;
  std::map<std::string, Daemon> daemons_;  // By the name of the node.
};

}  // namespace sixfold::control
