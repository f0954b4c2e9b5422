// Scripted cases about checkpoints and the merges of their sorted runs.
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

void DelayBackgroundJobs(Harness& harness, uint64_t delay_us);
/// Delays the checkpoints of all hosts, and waits until their recent layers are full. Returns false
/// if the history has failed.
bool FillRecentLayers(Harness& harness);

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

void ScrubDaily(ClusterOptions& options);
/// Reports a corrupt read while the daemons' jobs are slow. The scrub must not be paced.
void RequestScrubOnBusyDisks(Harness& harness);

void OutrunCheckpoints(ClusterOptions& options);
/// Delays the checkpoints of all hosts until the recent layers are full. Fails unless commits then
/// continue for many seconds, and stop when the layers have grown by half.
void CommitDuringSlowCheckpoints(Harness& harness);

}  // namespace sixfold::sim
