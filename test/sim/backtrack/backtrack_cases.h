// Cases that backtrack to random times, backward and forward, while tables are changed, created and
// dropped. backtrack_model.h lists the invariants that they check.
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

void PrepareForBacktracks(ClusterOptions& options);
/// Also makes the protection groups so small that they split and merge.
void PrepareForBacktracksAcrossSplits(ClusterOptions& options);
/// Backtracks without faults. Some of the backtracks are canceled.
void BacktrackRandomly(Harness& harness);
/// Also kills writers and daemons, cuts links and power, and replaces disks.
void BacktrackRandomlyWithFaults(Harness& harness);
/// Steps and corrects the writer's clock before each backtrack. The targets are true times.
void BacktrackAfterClockSteps(Harness& harness);

}  // namespace sixfold::sim
