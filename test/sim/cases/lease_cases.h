// Scripted cases for the writer's lease and the pre-vote (storage/client/writer/writer_prober.h).
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

void UseWriterLease(ClusterOptions& options);

/// Cuts the writer off from one AZ, which leaves it a lease, and then from a second one, which ends
/// the lease. Promotes another writer after that, and heals the network.
void IsolateWriterWithLease(Harness& harness);

/// Holds pre-votes against an idle writer: behind a broken link, and after its disks have failed.
void VoteOnStalledWriter(Harness& harness);

/// Holds a pre-vote after the disks of two AZs have failed.
void VoteWithoutWriteQuorum(Harness& harness);

/// Promotes an instance while a disk hangs in each of two AZs.
void PromoteWithTwoHungDisks(Harness& harness);
/// Lets two candidates pass the pre-vote together. Exactly one of them must become the writer.
void VoteAtTheSameTime(Harness& harness);

}  // namespace sixfold::sim
