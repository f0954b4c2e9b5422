// The scripted cases (cases.h) in which an AZ and one more copy are lost
// (docs/internals/quorum.md).
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

/// Only one survivor holds the last commits, every host reboots, and the first candidate after the
/// declaration cannot reach that survivor.
void RecoverFromThreeSurvivors(Harness& harness);

void UseLogOnlyCopies(ClusterOptions& options);
/// Commits reach one full copy and the log-only copies. That full copy is then destroyed with its
/// AZ and another log-only copy, so a single log is left to bring the other full copies up to date.
void LoseTheOnlyCurrentFullCopy(Harness& harness);

/// The three copies that were declared lost return with their writer while the survivors are away.
void BringBackLostCopies(Harness& harness);

/// The writer survives, and a daemon crashes while it stores the declaration.
void InterruptADeclaration(Harness& harness);

}  // namespace sixfold::sim
