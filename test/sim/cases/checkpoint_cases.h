// Scripted cases about checkpoints and the merges of their sorted runs.
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

void WriteManyRuns(ClusterOptions& options);
/// Cuts the power of each host several times, at the next commit after a slice of a merge.
void LosePowerDuringMerges(Harness& harness);

void ScrubContinually(ClusterOptions& options);
/// Fails unless every daemon completes scrubs under load with one checkpoint for each interval.
void CountCheckpointsDuringScrubs(Harness& harness);

/// Makes a dropped table larger than a daemon reads for one range.
void ScrubInSmallRanges(ClusterOptions& options);
/// Fails unless every daemon completes the scrub that it has begun under load.
void ScrubWhileTablesAreDropped(Harness& harness);

void OutrunCheckpoints(ClusterOptions& options);
/// Delays the checkpoints of all hosts until the recent layers are full. Fails unless commits then
/// continue for many seconds, and stop when the layers have grown by half.
void CommitDuringSlowCheckpoints(Harness& harness);

}  // namespace sixfold::sim
