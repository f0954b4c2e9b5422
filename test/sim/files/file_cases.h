// Scripted cases in which writers store files in the volume (storage/files). file_model.h lists the
// invariants. The changes and the faults are drawn from the seed.
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

void PrepareForFiles(ClusterOptions& options);
/// Kills writers, or promotes another one while they are running.
void ReplaceFileWriters(Harness& harness);
/// Also kills daemons, cuts the power and partitions the hosts.
void ReplaceFileWritersWithFaults(Harness& harness);

}  // namespace sixfold::sim
