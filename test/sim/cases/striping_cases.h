// Scripted cases in which each copy has a data mount and few of its protection groups stay open.
// The oracle checks every view while groups move, and the harness compares all copies at the end.
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

void UseDataMounts(ClusterOptions& options);

/// Drains and refills the data mounts of one AZ beside splits, and crashes its daemon after one
/// more step of a move each time.
void CrashDuringMoves(Harness& harness);
/// Unmounts a data mount and mounts it again, and then replaces its disk by an empty one.
void LoseADataMount(Harness& harness);

/// Makes the volume count as idle despite its commits, so that groups are compacted beside them.
void CompactContinually(ClusterOptions& options);
/// Crashes the daemon of one AZ at several stages of a compaction, and then lets one finish.
void CrashDuringCompactions(Harness& harness);

}  // namespace sixfold::sim
