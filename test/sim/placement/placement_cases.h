// The scripted cases in which the volume is spread over several storage nodes per AZ. Each ends by
// draining all additional nodes, so that the harness can compare the six copies as usual.
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

/// Makes ranges move in many small chunks, while groups split and merge.
void PrepareForNodes(ClusterOptions& options);
/// Also makes the tables grow slowly and move in larger parts, because moves wait for splits.
void PrepareForNodesWithFewSplits(ClusterOptions& options);
/// Also keeps a backtrack window that covers the whole history.
void PrepareForNodesInALongWindow(ClusterOptions& options);
/// Also keeps a backtrack window whose floor advances during the moves.
void PrepareForNodesInAShortWindow(ClusterOptions& options);
/// Also makes every second copy log-only, scrubs often, and recycles the log early.
void PrepareForNodeRepairs(ClusterOptions& options);

/// Adds nodes and drains them without faults, while snapshots are held.
void AddAndRemoveNodes(Harness& harness);
/// Crashes sources, targets and writers, and cuts links, at random steps of moves.
void CrashWhileRangesMove(Harness& harness);
/// Loses a node for good, a first node for a long time, and disks.
void LoseNodes(Harness& harness);
/// Stops all replicas of a range. The last one must find its log when it returns.
void StopEveryReplica(Harness& harness);
/// Corrupts rows on an additional node, and brings it back after its log has been recycled.
void RepairAnAdditionalNode(Harness& harness);

/// Clones the volume while ranges move, and crashes nodes and the coordinator during the fork.
void CloneWhileRangesMove(Harness& harness);
/// Clones the volume while a node that owns ranges is down.
void CloneWithoutANode(Harness& harness);

}  // namespace sixfold::sim
