// Scripted cases of a global database with three regions (storage/global).
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

void PrepareForRegions(ClusterOptions& options);

/// Seeds the secondaries under load, and again after an outage that outlasts the retained log.
void SeedSecondaries(Harness& harness);
/// Moves the primary from region to region, with crashes and partitions at every step.
void SwitchOverWithFaults(Harness& harness);
/// Fails over during partitions, and has the old primary and the third region rejoin.
void FailOverAndRejoin(Harness& harness);
/// Fails over, and has a region that lacks the old primary's last commits follow the new one.
void RejoinBehindTheFork(Harness& harness);
/// Replaces the primary's writer until the secondaries must reopen their volumes with a newer
/// epoch. They must not report that as a lost connection, which would make a switchover fail.
void OutrunTheEpochOfSecondaries(Harness& harness);
/// Draws all of these operations at random, with faults throughout.
void OperateRegionsRandomly(Harness& harness);

}  // namespace sixfold::sim
