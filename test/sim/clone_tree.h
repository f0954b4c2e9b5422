// Clones simulated clusters with the production coordinator and daemons. Each clone is a cluster of
// its own in the same world, with its own workload and oracle, and can be cloned in turn.
//
// It checks these invariants, in addition to those of the oracles:
// 1. A clone has every commit that its parent had acknowledged when the fork began, and none that
//    the parent made after the fork point.
// 2. A frozen layer never changes.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "core/base/unique_fd.h"
#include "core/cluster/topology/fork_coordinator.h"
#include "test/sim/harness.h"
#include "test/sim/placement/node_fleet.h"

namespace sixfold::sim {

class CloneTree {
 public:
  /// Is called whenever a request is about to reach the daemon of a host.
  using Disturbance = std::function<void(size_t host, topology::ForkStep step)>;

  /// If the root has the additional nodes `fleet`, only it can be cloned. They follow the hosts in
  /// the numbering of a Disturbance.
  explicit CloneTree(Harness& root, NodeFleet* fleet = nullptr) : root_(root), fleet_(fleet) {}

  /// Forks the volume of `parent`, and starts the clone. Returns null if the history has failed.
  /// If `restarts` is not 0, the coordinator is replaced that many times at random moments.
  Harness* Clone(Harness& parent, const Disturbance& disturb = nullptr, int restarts = 0);
  /// Runs the world until the cluster has made some more commits.
  void AwaitCommits(Harness& cluster, uint64_t commits);
  /// Checks that the copies of a clone converge, and then deletes all of its files.
  void Delete(Harness& clone);
  /// Checks the hashes of all layers that were ever frozen, including the deleted ones.
  void CheckFrozenLayers();
  /// Returns the highest value of a field in the status of a cluster's copies.
  static uint64_t MaxOfCopies(Harness& cluster, const char* field);

 private:
  struct FrozenFile {
    UniqueFd file;
    uint64_t hash;
  };

  StatusOr<topology::ForkResult> Fork(Harness& parent, Harness& clone, const Disturbance& disturb,
                                      int restarts);
  void RecordFrozenLayers(Harness& clone);
  /// Passes the failure of a clone's oracle on to the root's. Returns true if either has failed.
  bool HasFailed(Harness& cluster);

  Harness& root_;
  NodeFleet* const fleet_;
  std::map<uint64_t, FrozenFile> frozen_;  // By inode.
};

// The scripted cases (cases.h).
void UseCloneOptions(ClusterOptions& options);
void GrowTreeOfClones(Harness& harness);
void CrashDuringForks(Harness& harness);
void CloneWithoutOneAz(Harness& harness);
void FlattenAfterManyClones(Harness& harness);

}  // namespace sixfold::sim
