// The scripted cases (cases.h) of the rules in docs/internals/quorum.md.
//
// The first writer is in AZ a. Where the document describes single copies, these cases use the two
// copies of an AZ.
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

/// Uses large batches, so that the tail in a single AZ is longer than an epoch's opening.
void UseLargeBatches(ClusterOptions& options);
/// Makes recovery choose between a long tail of an older epoch and a shorter tail of a newer one.
/// The LSNs of the older tail must not be reused.
void RecoverWithOlderEpochTail(Harness& harness);

/// Opens the volume while two of the four reachable copies lack durable commits.
void OpenWithLaggingCopies(Harness& harness);

/// Lets a candidate replicate a tail to a write quorum but fail to replicate its opening. An
/// earlier opening that annulled this tail still exists in another AZ.
void ReplicateTailWithoutOpening(Harness& harness);

/// Opens the volume through a copy that was offline while another copy was replaced.
void OpenAfterAReplacement(Harness& harness);

/// Stores the last commit in two AZs. It is then corrupted in one of them, and the other is slow to
/// reply.
void CorruptLastCommit(Harness& harness);

void PromoteTwoAtOnce(Harness& harness);

/// A candidate that has lost its epoch to the writer reaches a new copy first. That copy can join
/// only in the next epoch.
void PromiseANewCopyToALoser(Harness& harness);

/// Leaves only three copies to accept commits, and then only the other three to open the volume.
void OpenWithDisjointCopies(Harness& harness);

/// The write quorum depends on two slow disks when the power fails, and the next epoch is opened
/// without the two fast ones. The slow disks must hold every commit that they have acknowledged.
void LosePowerWithSlowDisks(Harness& harness);

/// Leaves the tail of the log in one AZ, and corrupts it on the copy from which the candidate reads
/// it. That copy must fail, so that the candidate chooses another log.
void CorruptRecoveredTail(Harness& harness);

void WriteInManyParts(ClusterOptions& options);
/// Kills the writer when only some parts of a large transaction are durable.
void CrashDuringLargeTransaction(Harness& harness);

/// Lets a lagging copy catch up while its sibling holds an annulled tail that chains to the lagging
/// copy's log.
void CatchUpWithAnnulledSiblingTail(Harness& harness);

}  // namespace sixfold::sim
