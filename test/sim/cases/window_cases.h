// The scripted cases (cases.h) of the backtrack window. SimWindow checks the window throughout.
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

/// Sets a window that outlasts the case, and small groups.
void KeepALongWindow(ClusterOptions& options);

/// Lets the groups split, and cuts the power of each host during a checkpoint.
void SplitAndLosePowerInAWindow(Harness& harness);
/// Replaces a disk. The new copy must have the history from before that.
void RebuildACopyInAWindow(Harness& harness);
/// Corrupts a row in one copy of an AZ, and then the history of the other. The window stays
/// complete while one copy has it, and is reported as shorter after that.
void RepairBothCopiesInAWindow(Harness& harness);

}  // namespace sixfold::sim
