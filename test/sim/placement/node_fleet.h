// The additional storage nodes of a simulated cluster, each on a machine of its own. The fleet
// restarts their daemons and tells the first nodes which nodes are wanted, as sixfoldd does.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "storage/placement/placement.h"
#include "test/sim/harness.h"

namespace sixfold::sim {

class NodeFleet {
 public:
  /// The harness must outlive the fleet.
  explicit NodeFleet(Harness& harness);
  ~NodeFleet();

  /// Starts a new node in an AZ, and returns its name. Its disks are `size_factor` times as large
  /// as those of the first nodes, and so is its share of the rows.
  std::string Add(uint32_t az, uint64_t size_factor = 1);
  /// Creates the directories in which the nodes put their copies of `clone`.
  void PrepareClone(const SimCluster& clone);
  /// Gives a clone, which must not have run yet, the nodes of its parent with those copies.
  void Inherit(NodeFleet& parent);
  void Drain(const std::string& name);
  /// Stops a node for good, and takes it off the roster.
  void Remove(const std::string& name);
  /// Returns the names of the additional nodes.
  std::vector<std::string> names() const;

  // These functions also accept the names of first nodes.

  /// Kills the daemon, which starts again after `down_ns`.
  void Kill(const std::string& name, uint64_t down_ns);
  /// Cuts the power of the node's machine. The daemon starts again no earlier than after `down_ns`.
  void PowerOff(const std::string& name, uint64_t down_ns);
  /// Replaces one disk of the node by an empty one.
  void WipeDisk(const std::string& name, size_t copy);
  /// Flips a bit in a random row of the first copy of an additional node.
  void CorruptRow(const std::string& name);
  /// Returns the running daemon, or null.
  storage::StorageNode* Daemon(const std::string& name);
  /// Returns the process of the running daemon of an additional node.
  SimProcess& Process(const std::string& name);
  SimHost& Machine(const std::string& name);
  /// Returns a reader of the node's memory maps, or null if there is none yet. It is destroyed when
  /// the node loses power, together with the snapshots that Hold() has registered.
  storage::MappedVolumeReader* Reader(const std::string& name);
  /// Registers a snapshot on every node that can be read, until Release() is called with its LSN.
  /// Returns false if one of them has refused it.
  bool Hold(Lsn lsn);
  void Release(Lsn lsn);

  /// Returns the newest placement that a running first node knows.
  storage::Placement placement();
  /// Returns true if all first nodes report that nothing is left to move or delete.
  bool IsSettled();

 private:
  struct Run;
  struct Node;
  /// One process that reads a node.
  struct Reading {
    std::unique_ptr<SimProcess> process;
    std::unique_ptr<storage::MappedVolumeReader> reader;
    std::map<Lsn, std::unique_ptr<storage::SnapshotHold>> holds;
  };

  /// Returns the host of a first node, or nullopt for an additional node.
  std::optional<size_t> HostOf(const std::string& name) const;
  storage::NodeOptions OptionsOf(const Node& node) const;
  SharedMemoryDirectories SharedMemoryOf(const std::string& name) const;
  Node& Create(const std::string& name, uint32_t az);
  void Start(Node& node);
  void Supervise();

  Harness& harness_;
  SimCluster& cluster_;
  std::map<std::string, std::unique_ptr<Node>> nodes_;
  std::map<std::string, Reading> readings_;
  size_t added_ = 0;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::sim
