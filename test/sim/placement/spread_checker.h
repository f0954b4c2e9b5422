// Reads a volume that is spread over a NodeFleet, and passes the views to the oracle. While it
// exists, the instances of the cluster read through it too.
//
// It checks these invariants as well:
// 1. A node that is asked for keys which it does not hold refuses, or else returns the right rows.
// 2. A node holds the ranges that it owns, unless it was told that it may have lost them.
// 3. While no faults are injected, a registered snapshot stays readable in every AZ.
// 4. The present owners return the right rows at any LSN of the backtrack window.
#pragma once

#include <set>

#include "test/sim/placement/node_fleet.h"

namespace sixfold::sim {

class SpreadChecker {
 public:
  /// The references must outlive the checker.
  SpreadChecker(Harness& harness, NodeFleet& fleet);
  ~SpreadChecker();

  /// Stops checking invariant 3.
  void ExpectFaults() { expects_faults_ = true; }
  /// Stops checking invariant 2 for a node.
  void ExpectLoss(const std::string& name) { may_lack_ranges_.insert(name); }
  /// Returns the number of views that were read from more than one node.
  uint64_t spread_views() const { return spread_views_; }
  /// Returns the number of views of the window that were read from more than one node.
  uint64_t past_views() const { return past_views_; }

 private:
  std::vector<std::string> AllNames() const;
  /// Returns the placement at `at`, whose version is 0 if there is none.
  StatusOr<storage::Placement> PlacementOn(const std::string& name, Lsn at);
  StatusOr<storage::Placement> PlacementAt(Lsn at);
  Status ReadFrom(const std::string& name, Lsn at, const storage::KeySpan& keys, ViewRows* rows,
                  bool in_window = false);
  /// Reads each range from its owner in `az`, or else in one of the next `azs` - 1 AZs.
  StatusOr<ViewRows> ReadAt(Lsn at, uint32_t az, uint32_t azs);
  void Poll();
  void CheckNode(const std::string& name);
  void CheckSnapshots();
  void CheckWindow();

  Harness& harness_;
  NodeFleet& fleet_;
  bool expects_faults_ = false;
  std::set<std::string> may_lack_ranges_;
  std::map<Lsn, uint64_t> held_until_ns_;
  uint64_t spread_views_ = 0;
  uint64_t past_views_ = 0;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::sim
