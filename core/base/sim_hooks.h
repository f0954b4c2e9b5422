// Defines the hooks through which the simulator observes and disturbs production code. They have an
// effect only in the simulator's build (-DSIXFOLD_SIM).
//
// - SIM_MARK("name") marks a rare branch that the simulator must reach with its standard seeds. Do
//   not use it in an inline function.
// - SIM_BROKEN(name) is true while the named canary is enabled. A canary is a deliberate bug: the
//   code skips a safety rule, and the simulator must detect the resulting failure.
// - SIM_DISK_FULL(path) is true while the simulated disk of a base store is full and rejects LMDB's
//   writes.
// - commit_watch is called before and after each commit of a base store, so that the simulator can
//   lose LMDB's writes in a power failure.
// - kSimulated is true in the simulator's build. Simulated disks are in memory, so space on them is
//   not preallocated.
#pragma once

#if defined(SIXFOLD_SIM)
#include <functional>
#include <string>

namespace sixfold::sim {

inline constexpr bool kSimulated = true;

/// Names the deliberate bugs that the simulator can enable.
enum class Canary {
  kNone,
  kSmallWriteQuorum,       // A write counts as durable on three of six copies.
  kFencingSkipped,         // A copy accepts appends of an epoch older than it promised.
  kAckBeforeDisk,          // A copy acknowledges data that is not on its disk yet.
  kEpochPromisedTwice,     // A copy promises the same epoch to two writers.
  kShortestTailKept,       // Recovery keeps the shortest log tail instead of the newest.
  kOpenedEarly,            // An epoch opens before a write quorum holds the recovered tail.
  kPositionsUsedTwice,     // An epoch starts at the end of the recovered tail, reusing LSNs.
  kBackupLogReleased,      // A copy recycles log that the backup has not uploaded.
  kTimeClaimedEarly,       // A backup advertises a time whose commits it has not all stored.
  kReplayStartsLate,       // A restore omits the commits between the chunks of an export.
  kSnapshotExpires,        // Retention deletes objects that a snapshot needs.
  kOwnershipIgnored,       // A backup process writes after another one has taken over.
  kDamageAdvertised,       // A backup advertises times whose objects it knows to be damaged.
  kOldPointReleased,       // A backup that lacks space gives up its oldest point first.
  kClockStepIgnored,       // Commit times follow a step of the writer's clock.
  kRepeatedTimeAccepted,   // A time that the clock has shown twice selects one of its states.
  kExpiryFollowsClock,     // History expires by time that no monotonic clock has measured.
  kAnnulmentLost,          // Parts of a large transaction outlive the epoch that began it.
  kAppliedAhead,           // A copy applies records that it does not know to be durable.
  kHistoryLost,            // A checkpoint drops row versions that registered snapshots need.
  kRowLost,                // A checkpoint omits a row.
  kTrimmedEarly,           // The recent layer drops data that one of two base stores lacks.
  kAnnouncedEarly,         // An epoch is in use before its opening reaches a write quorum.
  kNonDurableServed,       // A copy serves its peers records that may not be durable.
  kParentNotFrozen,        // A volume keeps writing the files that it shares with its clone.
  kFrozenPagesReused,      // LMDB reuses the pages that it has freed in a frozen layer.
  kOldMembership,          // A candidate writer uses the oldest membership that it learns of.
  kCorruptionAsTornWrite,  // A copy treats a corrupt last batch as a torn write.
  kVacanciesCount,         // The slot of a copy declared lost counts toward a write quorum.
  kMoveMissesCheckpoint,   // A checkpoint omits the copy of a group that is being moved.
  kDeletedRowForgotten,    // A checkpoint retains no tombstone for the backtrack window.
  kChangesNotCopied,       // A split leaves the changed keys out of the new group's index.
  kWindowLossHidden,       // Readers ignore that a repair has discarded history.
  kPurgedEarly,            // A deferred drop is purged while it is in the backtrack window.
  kDropNotUndone,          // A backtrack keeps the deferred drop of a prefix that it restores.
  kPartlyRewoundServed,    // An instance reads the volume during a backtrack or across one.
  kLateReplyNotReplayed,   // A remote cache stores a reply that the stream has overtaken.
  kStreamGapIgnored,       // A remote cache keeps rows whose changes it has not received.
  kHandoverNotAwaited,     // A secondary takes over before it has all of the old primary's log.
  kSeedingEndsEarly,       // A secondary is read before its log has caught up with the copied rows.
  kDroppedRowsRevived,     // A diverged volume is seeded while a copy has rows that it has dropped.
  kMissingRangeIsEmpty,    // A storage node answers reads of keys that it does not hold.
  kRangeReleasedEarly,     // A range changes its owner before the new one has copied it.
  kRangeCopiedUnaligned,   // A node copies rows at another LSN than that of its base store.
  kLocksReleasedEarly,     // The locks of another writer are released before its commit is decided.
  kLostOwnerCommits,       // A transaction commits although its locks ended with a connection.
  kCommitOutcomeGuessed,   // A commit whose reply was lost is reported as refused without a lookup.
  kWeakLocksKept,          // A writer keeps its intention locks to itself when a table is locked.
  kLogOnlyRecyclesEarly,   // A log-only copy recycles log that only one full copy has.
  kSameImageSource,        // A daemon always sends its peers the base store of the same copy.
  kFilterHidesKey,         // The filter of a sorted run lacks one of its keys.
  kRunTombstoneLost,       // The merge of a tier leaves out deletions.
  kRunDeletedEarly,        // A slice of a merge removes keys that it has not merged.
  kTornPageCommitted,      // The first part of a split write of a page enters a commit.
  kSyncReturnsEarly,       // A sync of the files does not wait for commits that are in flight.
  kUnappliedRowsEvicted,   // The writer of the files forgets its changes before they are readable.
  kRebaseKeepsNoBlocks,    // A reader of the files switches to a new snapshot without comparing.
  kAnnouncedChangesMissed,  // A rebase ignores the range of a log that was announced in advance.
  kCount,
};

/// The canary that is currently enabled.
inline Canary canary = Canary::kNone;

/// Counts how often one SIM_MARK was reached. All marks are placed in one linker section, so that
/// the simulator can also list those that were never reached.
struct Mark {
  const char* name;
  unsigned long reached;
};

/// Observes the LMDB commits of base stores. `directory` is that of the LMDB environment.
class CommitWatch {
 public:
  virtual ~CommitWatch() = default;
  virtual void Before(const std::string& directory) = 0;
  /// Returns false if a simulated power failure during the commit has ended the process.
  virtual bool After(const std::string& directory) = 0;
};
inline CommitWatch* commit_watch = nullptr;
inline std::function<bool(const std::string& path)> is_disk_full;

}  // namespace sixfold::sim

#define SIM_BROKEN(name) (::sixfold::sim::canary == ::sixfold::sim::Canary::name)
#define SIM_DISK_FULL(path) (::sixfold::sim::is_disk_full && ::sixfold::sim::is_disk_full(path))
#define SIM_MARK(text)                                                                            \
  do {                                                                                            \
    static ::sixfold::sim::Mark sim_mark __attribute__((section("sim_marks"), used)) = {text, 0}; \
    ++sim_mark.reached;                                                                           \
  } while (false)

#else

namespace sixfold::sim {
inline constexpr bool kSimulated = false;
}  // namespace sixfold::sim

#define SIM_BROKEN(name) false
#define SIM_DISK_FULL(path) false
#define SIM_MARK(text) ((void)0)

#endif
