// ReadViews owns the views through which one transaction reads:
//
//   snapshot    for consistent reads; taken at the first read of the transaction or, under READ
//               COMMITTED and below, of each statement
//   latest      for locking reads and for unique and foreign key checks; it also shows commits that
//               storage has not applied yet (see overlay/README.md)
//   temporary   for the committed rows of the session's temporary tables
//   past        for tables that the statement reads AS OF TIMESTAMP (see past_views.h)
//
// Invariants:
//  1. The LSN of the latest view never decreases.
//  2. The LMDB read transaction of a view ends before every lock wait, and between two batches once
//     it is older than kReadMaxNs. Table readers therefore never return values that point into the
//     memory map.
//  3. A snapshot that will be read again is registered with storage before its view is released.
//  4. A statement never reads the snapshot with a table definition that was replaced before the
//     snapshot was taken. It fails with ER_TABLE_DEF_CHANGED (1412) instead.
//  5. A snapshot is taken only when the commits that the transaction depends on are durable.
//  6. The latest view never opens below `required_in_storage_`.
//
// A function that waits for this instance to apply the log throws ER_QUERY_INTERRUPTED (1317) if
// the statement is killed. Any function that opens a view throws SqlError if storage fails.
//
// A view is a storage::ReadView, held in a ViewSlot that can release and reopen it. Registering a
// snapshot makes storage retain its row versions while its view is released.
//
// Threads: one thread at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/overlay/commit_dependency.h"
#include "core/engine/txn/overlay/overlay_view.h"
#include "core/engine/txn/state/transaction_context.h"
#include "core/engine/txn/state/view_slot.h"

namespace sixfold::txn {

class PastViews;

class ReadViews final : public LockWaiter {
 public:
  ReadViews(const TransactionContext& context, CommitDependency& dependency);
  ~ReadViews() override;

  /// Resets the per-statement state. Under READ COMMITTED and below, also drops the snapshot.
  void BeginStatement();
  /// Throws SqlError if a storage page could not be read, in which case the rows that the statement
  /// has read may be wrong.
  void Verify();
  /// Releases the views while the client is idle. Registers the snapshot if the isolation level
  /// keeps it, and throws SqlError if that fails.
  void ReleaseBetweenStatements();
  /// Releases the views and the snapshot's registration at the end of the transaction.
  void Close();
  /// Drops the reference to the session's temporary tables, which may end before this object.
  void DetachTemporaryTables() { temporary_slot_.reset(); }

  /// Releases the views in the middle of a statement. The next read opens them again.
  void Pause();
  /// Pauses the views that have been open for too long. Call this between two batches.
  void PauseExpired();
  void BeforeWait() override { Pause(); }

  bool has_snapshot() const { return snapshot_.has_lsn(); }
  /// Returns the ViewSlot that holds the snapshot, and takes the snapshot if there is none yet.
  ViewSlot& Snapshot();
  /// Takes the snapshot now, and registers it if the isolation level keeps it.
  void TakeSnapshot();
  /// Takes and registers the snapshot, and returns its LSN. Returns nullopt if registration fails.
  std::optional<Lsn> RegisteredSnapshotLsn();
  /// Makes `lsn` the snapshot. Another transaction must keep it registered while it is in use.
  void AdoptSnapshot(Lsn lsn);

  ViewSlot& latest() { return latest_; }
  /// Returns the latest view. If it was released, it opens at the newest applied LSN.
  storage::ReadView& LatestView();
  /// Returns the latest view after advancing it to the last catalog change that this instance
  /// knows.
  storage::ReadView& FreshCatalogView();
  /// Returns the latest view after advancing it to the last acknowledged commit.
  storage::ReadView& NewestView();
  /// Advances the latest view to the last commit recorded in a Freshness slot (see
  /// core/engine/txn/freshness.h), and to the submitted commits whose locks the transaction has
  /// taken. The transaction must have locked a key or range of that slot. Returns true if the view
  /// moved.
  bool RefreshLatest(uint32_t freshness_slot);
  /// Works like RefreshLatest() for a slot in which the transaction need not have a lock.
  bool RefreshLatestWithoutLock(uint32_t freshness_slot);
  /// Returns an LSN that includes the last commit to the locked keys of a Freshness slot.
  Lsn RequiredLsn(uint32_t freshness_slot) const;
  /// Returns true if the latest view shows commits that were undecided when it last moved.
  bool shows_submitted_commits() const { return overlay_view_.scope().submitted != 0; }
  /// Implements Transaction::AwaitDependencies(). It releases the views before it waits.
  void AwaitDependencies();
  /// Prepares the latest view for a locking scan of an index. If the isolation level takes gap
  /// locks, advances the view to the last commit to that index that this instance knows, so that no
  /// gap extends beyond a committed row. At lower levels, advances it to the last acknowledged
  /// commit before the statement's first scan, so that the scan misses no committed row.
  void RefreshForLockingScan(std::string_view index_prefix);

  /// Returns the ViewSlot that shows the committed rows of temporary tables. The session must have
  /// a TemporaryTables object.
  ViewSlot& TemporarySlot();
  /// Returns the views of the backtrack window, which last until the statement ends.
  PastViews& Past();

  /// Records that the statement uses this definition, so that Snapshot() can check invariant 4.
  void RecordResolvedTable(const catalog::TablePtr& table);
  /// Forgets the recorded definitions of a table that this transaction has altered or dropped.
  void ForgetResolvedTable(TableId table);
  /// Forgets all recorded definitions. After a wait for a metadata lock they may be out of date,
  /// and the statement looks them up again.
  void ForgetResolvedTables();

 private:
  void RegisterSnapshot();
  /// Returns false if registration fails, as it does once a checkpoint has passed the snapshot's
  /// LSN. The snapshot's view must then stay open.
  bool TryRegisterSnapshot();
  void VerifyResolvedTables();
  void DropPastViews();
  /// Moves the latest view to `lsn`, or to `required_in_storage_` if that is higher.
  void AdvanceLatest(Lsn lsn);
  /// Returns true if the latest view shows the durable commits up to `lsn` and the transaction's
  /// current dependencies.
  bool LatestShows(Lsn lsn) const;
  /// Returns the newest LSN that is readable after a wait for `waited`. Progress() alone is not
  /// enough, because it may describe one AZ while another AZ ended the wait.
  Lsn NewestApplied(Lsn waited) const;

  const TransactionContext& context_;
  TransactionManager& manager_;
  CommitDependency& dependency_;
  uint64_t shown_dependency_ = 0;  // CommitDependency::number() at the last RefreshLatest()
  Lsn required_in_storage_;        // the overlay lacks commits up to this LSN that the view needs
  OverlayView overlay_view_;       // the view of `latest_`
  ViewSlot snapshot_;
  ViewSlot latest_;
  std::unique_ptr<ViewSlot> temporary_slot_;
  std::unique_ptr<storage::SnapshotHold> hold_;  // the snapshot's registration
  uint64_t snapshot_taken_ns_ = 0;               // Clock::RecentNanos()
  bool too_late_to_hold_ = false;

  // The state of the running statement.
  std::unique_ptr<PastViews> past_;  // null unless the statement reads the backtrack window
  bool fresh_for_scans_ = false;     // true once RefreshForLockingScan() has advanced the view
  Lsn statement_catalog_;            // the catalog LSN before the first lookup of a definition
  std::vector<catalog::TablePtr> resolved_;  // definitions looked up before the snapshot was taken
};

}  // namespace sixfold::txn
