// The scripted cases (cases.h) in which copies lose power, files or disk space, or are corrupted.
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

void WriteLargeBatchesSlowly(ClusterOptions& options);
/// All hosts lose power during one batch, so every copy holds only its beginning.
void TearOneBatchEverywhere(Harness& harness);

void CommitWithTrailer(ClusterOptions& options);
/// Commits with a batch trailer are refused, and left undecided, while the quorum is lost.
void LoseQuorumTwice(Harness& harness);

/// A copy loses its base store while no peer has a checkpoint that is as recent.
void LoseBaseStoreAheadOfPeers(Harness& harness);

void CommitRarelyCheckpointOften(ClusterOptions& options);
/// A counter is incremented while its row in the base store is corrupt.
void CorruptCounterBeforeIncrement(Harness& harness);

void SplitAndCheckpointOften(ClusterOptions& options);
/// One copy loses each kind of file in turn.
void LoseEachKindOfFile(Harness& harness);

void CheckpointRarelyAndWatchDisks(ClusterOptions& options);
/// Two AZs lose their logs after a checkpoint, and the next writer recovers from them alone. The
/// third AZ, which still knows the last batch, must follow that writer.
void OpenWithEmptyLogs(Harness& harness);

/// The last commits are in two AZs. One loses its log files, and the other is slow to answer.
void LoseTheLogOfTheLastCommits(Harness& harness);

void FillTheRecentLayerQuickly(ClusterOptions& options);
/// The served copies of two AZs have full disks, so every commit needs both of their siblings.
void FillOneDiskInTwoAzs(Harness& harness);

void SplitIntoManyGroups(ClusterOptions& options);
/// Both copies of an AZ need a base store, and only one peer can supply it.
void RebuildAnAzFromOnePeer(Harness& harness);
/// In addition, one copy of that peer has a corrupt row, which no other AZ can help it to repair.
void RebuildFromAHalfCorruptPeer(Harness& harness);

/// An AZ restarts while there is no writer, and its peers confirm its last batch.
void ConfirmLastBatchFromPeers(Harness& harness);

}  // namespace sixfold::sim
