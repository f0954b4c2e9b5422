#include "test/sim/cases/cases.h"

#include <algorithm>
#include <array>

#include "test/sim/backtrack/backtrack_cases.h"
#include "test/sim/backup/backup_cases.h"
#include "test/sim/cases/checkpoint_cases.h"
#include "test/sim/cases/copy_cases.h"
#include "test/sim/cases/disaster_cases.h"
#include "test/sim/cases/lease_cases.h"
#include "test/sim/cases/quorum_cases.h"
#include "test/sim/cases/steps.h"
#include "test/sim/cases/striping_cases.h"
#include "test/sim/cases/window_cases.h"
#include "test/sim/clone_tree.h"
#include "test/sim/files/file_cases.h"
#include "test/sim/global/global_cases.h"
#include "test/sim/placement/placement_cases.h"
#include "test/sim/remote/remote_cases.h"
#include "test/sim/writers/writer_cases.h"

namespace sixfold::sim {

namespace {

constexpr std::array kCases = {
    Case{"torn-write-on-all-copies", WriteLargeBatchesSlowly, TearOneBatchEverywhere},
    Case{"batch-trailer", CommitWithTrailer, LoseQuorumTwice},
    Case{"base-store-lost", CheckpointRarely, LoseBaseStoreAheadOfPeers},
    Case{"az-rebuilt-from-one-peer", SplitIntoManyGroups, RebuildAnAzFromOnePeer},
    Case{"rebuild-from-half-corrupt-peer", SplitIntoManyGroups, RebuildFromAHalfCorruptPeer,
         Canary::kSameImageSource},
    Case{"last-batch-confirmed-by-peers", CheckpointRarelyWithLongTimeouts,
         ConfirmLastBatchFromPeers},
    Case{"corrupt-counter-row", CommitRarelyCheckpointOften, CorruptCounterBeforeIncrement},
    Case{"corrupt-recovered-tail", CheckpointRarelyWithLongTimeouts, CorruptRecoveredTail},
    Case{"older-epoch-tail", UseLongTimeouts, RecoverWithOlderEpochTail, Canary::kShortestTailKept},
    Case{"lsn-reuse", UseLargeBatches, RecoverWithOlderEpochTail, Canary::kPositionsUsedTwice},
    Case{"lagging-copies", UseLongTimeouts, OpenWithLaggingCopies, Canary::kOpenedEarly},
    Case{"tail-without-opening", UseLongTimeouts, ReplicateTailWithoutOpening,
         Canary::kAnnouncedEarly},
    Case{"outdated-membership", UseLongTimeouts, OpenAfterAReplacement, Canary::kOldMembership},
    Case{"corrupt-last-commit", CheckpointRarelyWithLongTimeouts, CorruptLastCommit,
         Canary::kCorruptionAsTornWrite},
    Case{"disjoint-copy-sets", UseLongTimeouts, OpenWithDisjointCopies, Canary::kSmallWriteQuorum},
    Case{"slow-disks-lose-power", UseLongTimeouts, LosePowerWithSlowDisks, Canary::kAckBeforeDisk},
    Case{"partial-transaction", WriteInManyParts, CrashDuringLargeTransaction,
         Canary::kAnnulmentLost},
    Case{"annulled-sibling-tail", UseLongTimeouts, CatchUpWithAnnulledSiblingTail,
         Canary::kNonDurableServed},
    Case{"backup-outage", RetainLogOnlyForBackup, InterruptBackupBriefly,
         Canary::kBackupLogReleased},
    Case{"backup-gap", RetainLittleLogForBackup, InterruptBackupUntilGap},
    Case{"backup-gap-on-busy-disks", RetainLittleLogForBackup, CloseGapOnBusyDisks},
    Case{"backup-overdue-export", RetainLogOnlyForBackup, FinishOverdueExports},
    Case{"backup-of-slow-commits", BackUpDuringBackpressure, ReportOnlyLastingStalls},
    Case{"backup-slow-export", RetainLogOnlyForBackup, BackUpToSlowStore,
         Canary::kReplayStartsLate},
    Case{"backup-lagging-log", RetainLogOnlyForBackup, BackUpToSlowStore,
         Canary::kTimeClaimedEarly},
    Case{"backup-snapshot-expiry", RetainLogOnlyForBackup, ExpireAroundSnapshot,
         Canary::kSnapshotExpires},
    Case{"backup-two-processes", RetainLogOnlyForBackup, ResumeSupersededBackup,
         Canary::kOwnershipIgnored},
    Case{"backup-damage", RetainLogOnlyForBackup, DamageBackupObjects, Canary::kDamageAdvertised},
    Case{"backup-full-disk", BackUpSlowWriter, FillBackupDisk, Canary::kOldPointReleased},
    Case{"backup-clock-corrected", RetainLogOnlyForBackup, StepAndCorrectClocks,
         Canary::kClockStepIgnored},
    Case{"backup-clock-set-back", RetainLogOnlyForBackup, SetClocksBack,
         Canary::kRepeatedTimeAccepted},
    Case{"backup-clock-ahead-at-start", RetainLogOnlyForBackup, RestartWithClocksAhead,
         Canary::kExpiryFollowsClock},
    Case{"two-candidates", UseLongTimeouts, PromoteTwoAtOnce, Canary::kEpochPromisedTwice},
    Case{"new-copy-promised-to-loser", UseLongTimeouts, PromiseANewCopyToALoser},
    Case{"writer-lease", UseWriterLease, IsolateWriterWithLease},
    Case{"pre-vote", UseWriterLease, VoteOnStalledWriter},
    Case{"pre-vote-without-quorum", UseWriterLease, VoteWithoutWriteQuorum},
    Case{"simultaneous-votes", UseWriterLease, VoteAtTheSameTime},
    Case{"two-hung-disks", UseWriterLease, PromoteWithTwoHungDisks},
    Case{"three-survivors", UseLongTimeouts, RecoverFromThreeSurvivors, Canary::kVacanciesCount},
    Case{"log-only-survivor", UseLogOnlyCopies, LoseTheOnlyCurrentFullCopy,
         Canary::kLogOnlyRecyclesEarly},
    Case{"lost-copies-return", UseLongTimeouts, BringBackLostCopies},
    Case{"declaration-interrupted", UseLongTimeouts, InterruptADeclaration},
    Case{"clone-tree", UseCloneOptions, GrowTreeOfClones, Canary::kParentNotFrozen},
    Case{"clone-flatten", UseCloneOptions, FlattenAfterManyClones},
    Case{"clone-crashes", UseCloneOptions, CrashDuringForks},
    Case{"clone-four-copies", UseCloneOptions, CloneWithoutOneAz, Canary::kFrozenPagesReused},
    Case{"window-splits", KeepALongWindow, SplitAndLosePowerInAWindow, Canary::kChangesNotCopied},
    Case{"window-rebuild", KeepALongWindow, RebuildACopyInAWindow, Canary::kDeletedRowForgotten},
    Case{"window-repair", KeepALongWindow, RepairBothCopiesInAWindow, Canary::kWindowLossHidden},
    Case{"writers", PrepareForWriters, RunWriters, Canary::kWeakLocksKept},
    Case{"writers-paused", PrepareForWriters, PauseWriters, Canary::kLostOwnerCommits},
    Case{"writers-promoted", PrepareForWriters, ChangeCoordinators, Canary::kCommitOutcomeGuessed},
    Case{"writers-with-faults", PrepareForWriters, RunWritersWithFaults,
         Canary::kLocksReleasedEarly},
    Case{"backtracks", PrepareForBacktracks, BacktrackRandomly, Canary::kPartlyRewoundServed},
    Case{"backtracks-with-faults", PrepareForBacktracks, BacktrackRandomlyWithFaults,
         Canary::kDropNotUndone},
    Case{"backtracks-across-splits", PrepareForBacktracksAcrossSplits, BacktrackRandomlyWithFaults,
         Canary::kPurgedEarly},
    Case{"backtracks-after-clock-steps", PrepareForBacktracks, BacktrackAfterClockSteps,
         Canary::kClockStepIgnored},
    Case{"remote-server-faults", CheckpointOftenForRemoteReads, ReadRemotelyWhileServersFail,
         Canary::kLateReplyNotReplayed},
    Case{"remote-host-faults", CheckpointOftenForRemoteReads, ReadRemotelyWhileHostsFail,
         Canary::kStreamGapIgnored},
    Case{"global-seeding", PrepareForRegions, SeedSecondaries, Canary::kSeedingEndsEarly},
    Case{"global-switchovers", PrepareForRegions, SwitchOverWithFaults,
         Canary::kHandoverNotAwaited},
    Case{"global-failovers", PrepareForRegions, FailOverAndRejoin, Canary::kDroppedRowsRevived},
    Case{"global-behind-fork", PrepareForRegions, RejoinBehindTheFork},
    Case{"global-newer-epoch", PrepareForRegions, OutrunTheEpochOfSecondaries},
    Case{"global-random", PrepareForRegions, OperateRegionsRandomly},
    Case{"files-missing", SplitAndCheckpointOften, LoseEachKindOfFile},
    Case{"log-missing", CheckpointRarelyAndWatchDisks, LoseTheLogOfTheLastCommits},
    Case{"empty-logs", UseLongTimeouts, OpenWithEmptyLogs},
    Case{"full-disks", FillTheRecentLayerQuickly, FillOneDiskInTwoAzs},
    Case{"crashes-during-moves", UseDataMounts, CrashDuringMoves, Canary::kMoveMissesCheckpoint},
    Case{"nodes-added-and-removed", PrepareForNodes, AddAndRemoveNodes,
         Canary::kRangeReleasedEarly},
    Case{"nodes-crash-during-moves", PrepareForNodes, CrashWhileRangesMove,
         Canary::kRangeCopiedUnaligned},
    Case{"nodes-lost", PrepareForNodes, LoseNodes, Canary::kMissingRangeIsEmpty},
    Case{"nodes-repaired", PrepareForNodeRepairs, RepairAnAdditionalNode},
    Case{"nodes-all-stopped", PrepareForNodesWithFewSplits, StopEveryReplica},
    Case{"nodes-window-moves", PrepareForNodesInAShortWindow, AddAndRemoveNodes},
    Case{"nodes-window-crashes", PrepareForNodesInALongWindow, CrashWhileRangesMove},
    Case{"nodes-window-lost", PrepareForNodesInALongWindow, LoseNodes},
    Case{"nodes-cloned", PrepareForNodesInALongWindow, CloneWhileRangesMove},
    Case{"nodes-cloned-without-one", PrepareForNodes, CloneWithoutANode},
    Case{"data-mount-lost", UseDataMounts, LoseADataMount},
    Case{"crashes-during-compaction", CompactContinually, CrashDuringCompactions},
    Case{"power-loss-during-merges", WriteManyRuns, LosePowerDuringMerges,
         Canary::kRunDeletedEarly},
    Case{"scrub-without-checkpoints", ScrubContinually, CountCheckpointsDuringScrubs},
    Case{"scrub-of-dropped-tables", ScrubInSmallRanges, ScrubWhileTablesAreDropped},
    Case{"scrub-after-corrupt-read", ScrubDaily, RequestScrubOnBusyDisks},
    Case{"slow-checkpoints", OutrunCheckpoints, CommitDuringSlowCheckpoints},
    Case{"file-system-writers", PrepareForFiles, ReplaceFileWriters, Canary::kTornPageCommitted},
    Case{"file-system-reads", PrepareForFiles, ReplaceFileWritersWithFaults,
         Canary::kUnappliedRowsEvicted},
    Case{"file-system-faults", PrepareForFiles, ReplaceFileWritersWithFaults,
         Canary::kSyncReturnsEarly},
    Case{"file-system-rebases", PrepareForFiles, ReplaceFileWritersWithFaults,
         Canary::kRebaseKeepsNoBlocks},
    Case{"file-system-log-changes", PrepareForFiles, ReplaceFileWriters,
         Canary::kAnnouncedChangesMissed},
};

}  // namespace

std::span<const Case> AllCases() { return kCases; }

const Case* FindCase(std::string_view name) {
  const auto found = std::ranges::find(kCases, name, &Case::name);
  return found == kCases.end() ? nullptr : found;
}

}  // namespace sixfold::sim
