// CommitOverlay holds the changes of small commits from just before their submission until storage
// has applied them. A locking read sees them on top of storage, through an OverlayView. README.md
// explains how this allows early lock release.
//
// Invariants:
//  1. A commit is added while it holds its row locks, so the rows of one key are in log order.
//  2. A commit gets its submission number after it has entered the writer's queue. A commit that is
//     submitted later therefore follows all commits up to that number in the log.
//  3. All undecided commits belong to the current chain. A broken chain accepts no commits, and is
//     replaced once all of its commits are decided.
//  4. A durable commit stays until storage has applied it and no view is pinned below its LSN.
//
// Threads: all members are thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/overlay/overlay_commit.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

/// Selects the commits that a view shows on top of storage.
struct OverlayScope {
  Lsn durable;             // The view shows the commits up to this LSN, which must be durable.
  uint64_t submitted = 0;  // It also shows the commits up to this submission number.
  std::shared_ptr<const OverlayChain> chain;  // The chain of those commits, if `submitted` is set.
};

/// A range of keys that starts at `low`. An empty `high` means that there is no upper bound.
struct OverlayRange {
  std::string_view low, high;
  bool includes_high = false;
};

/// A change that a view shows. It is valid for as long as `commit` is held.
struct OverlayRow {
  storage::Mutation change;
  std::shared_ptr<const OverlayCommit> commit;
};

class CommitOverlay {
 public:
  /// Larger commits keep their locks until they are durable, and are read from storage.
  static constexpr size_t kMaxCommitKeys = 512;
  static constexpr size_t kMaxCommitBytes = 64 << 10;
  /// While the overlay uses this much memory, it accepts no commits.
  static constexpr size_t kMaxBytes = 32 << 20;

  CommitOverlay(storage::VolumeReader& reader, const Clock& clock)
      : reader_(reader), clock_(clock) {}

  /// Adds a commit that is about to be submitted. `depends_on` is the chain of the undecided
  /// commits that it has read, or null. Returns null if the commit is too large, has other changes
  /// than puts and deletes, or cannot join a chain.
  std::shared_ptr<OverlayCommit> Add(std::span<const storage::Mutation> changes,
                                     const OverlayChain* depends_on);
  /// Gives the commit the next submission number and returns it. Returns 0 if it is decided.
  uint64_t MarkSubmitted(const std::shared_ptr<OverlayCommit>& commit);
  /// Records that the commit is durable or refused. Does nothing if it is already decided.
  void Decide(OverlayCommit& commit, bool durable);
  /// Abandons all undecided commits, because a new epoch has decided them in storage.
  void AbandonUndecided();

  /// Returns the chain of the commits that are undecided now.
  std::shared_ptr<const OverlayChain> chain() const;
  /// Returns true if all commits up to the submission number are decided.
  bool DecidedUpTo(uint64_t number) const { return decided_up_to_.load() >= number; }
  /// Waits until DecidedUpTo(`number`). Returns kWaited, kTimeout or kKilled.
  LockOutcome WaitUntilDecided(uint64_t number, const LockWaitOptions& options);

  /// Keeps the commits above the returned LSN until Unpin() is called with it. The result is
  /// `applied`, or a later LSN that storage has applied if commits above `applied` are gone.
  Lsn Pin(Lsn applied);
  void Unpin(Lsn pinned);
  /// Returns the change with the lowest key in `range` that `scope` shows on top of storage at
  /// `pinned`, if there is one.
  std::optional<OverlayRow> First(OverlayRange range, const OverlayScope& scope, Lsn pinned) const;
  /// Works like First(), but returns the change with the highest key.
  std::optional<OverlayRow> Last(OverlayRange range, const OverlayScope& scope, Lsn pinned) const;

  /// Returns the number of commits that the overlay holds.
  size_t commits() const;

 private:
  using Index = OverlayCommit::Index;

  static size_t MemoryOf(const OverlayCommit& commit);
  /// Returns the change that `scope` shows among the rows [begin, end) of one key, if any.
  static std::optional<OverlayRow> Shown(Index::const_iterator begin, Index::const_iterator end,
                                         const OverlayScope& scope, Lsn pinned);
  void DecideLocked(OverlayCommit& commit, bool durable) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Removes the oldest commits as far as invariant 4 allows.
  void Trim(Lsn applied) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  storage::VolumeReader& reader_;
  const Clock& clock_;
  std::atomic<uint64_t> decided_up_to_{0};

  mutable Mutex mutex_;
  Index index_ ABSL_GUARDED_BY(mutex_);
  std::deque<std::shared_ptr<OverlayCommit>> commits_ ABSL_GUARDED_BY(mutex_);  // Oldest first.
  size_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  size_t undecided_ ABSL_GUARDED_BY(mutex_) = 0;
  /// The commits with the submission numbers that follow `decided_up_to_`.
  std::deque<std::shared_ptr<OverlayCommit>> submitted_ ABSL_GUARDED_BY(mutex_);
  std::shared_ptr<OverlayChain> chain_ ABSL_GUARDED_BY(mutex_) = std::make_shared<OverlayChain>();
  std::vector<Lsn> pins_ ABSL_GUARDED_BY(mutex_);  // About one for each running statement.
  Lsn trimmed_ ABSL_GUARDED_BY(mutex_);            // The highest LSN of a removed commit.
  uint64_t lowest_awaited_ ABSL_GUARDED_BY(mutex_) = UINT64_MAX;
  ConditionVariable decided_;
};

}  // namespace sixfold::txn
