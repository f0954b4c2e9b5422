// PastViews owns the views through which the statements of one transaction read the backtrack
// window, for AS OF TIMESTAMP. There is one PastSnapshot for each LSN that is being read.
//
// Invariants:
//  1. A past snapshot is not registered with storage. The window keeps it readable, and its reads
//     fail once the window floor has passed its LSN.
//  2. Its view is released at the same moments as the other views (see read_views.h).
//  3. No snapshot is discarded in the middle of a statement before its view has been verified.
//  4. The statistics of a past snapshot never enter the caches that describe the current tables.
//
// Threads: one thread at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "core/engine/txn/state/transaction_context.h"
#include "core/engine/txn/state/view_slot.h"
#include "core/engine/txn/stats/index_statistics.h"
#include "core/engine/txn/write_set.h"

namespace sixfold::txn {

/// Returns the earliest time that this instance can read, in microseconds since 1970. Returns
/// nullopt if the volume has no backtrack window or cannot be read. Does not wait.
std::optional<int64_t> EarliestTimeInWindow(storage::VolumeReader& reader, const Clock& clock);

/// The volume as it was at one LSN in the backtrack window.
class PastSnapshot {
 public:
  /// `volume` must have a VolumeHistory.
  PastSnapshot(storage::VolumeReader& volume, Clock& clock, Lsn lsn);

  ViewSlot& slot() { return slot_; }
  IndexStatistics& statistics() { return statistics_; }
  /// Returns an empty write set, which table readers use in place of the transaction's changes.
  WriteSet& no_changes() { return no_changes_; }

 private:
  const std::unique_ptr<storage::VolumeReader> reader_;
  ViewSlot slot_;
  IndexStatistics statistics_;
  WriteSet no_changes_{/*limit_bytes=*/0};
};

class PastViews {
 public:
  explicit PastViews(const TransactionContext& context) : context_(context) {}

  /// Implements Transaction::LsnAt(). Throws ER_WRONG_ARGUMENTS if the time is ambiguous.
  std::optional<Lsn> LsnAt(int64_t time_us);
  /// Returns the snapshot at `lsn`, which must be a result of LsnAt(). The caller keeps the pointer
  /// for as long as it has cursors on the view.
  std::shared_ptr<PastSnapshot> At(Lsn lsn);

  /// Throws SqlError if a storage page could not be read through one of the views.
  void Verify();
  /// Releases all views. The next read opens them again.
  void Pause();
  /// Releases the views that were opened before `recent_ns` (Clock::RecentNanos()).
  void PauseOpenedBefore(uint64_t recent_ns);

 private:
  /// Verifies and discards the snapshots that no table reader uses.
  void DiscardUnused();

  const TransactionContext& context_;
  std::vector<std::shared_ptr<PastSnapshot>> snapshots_;
  /// The newest LSN that LsnAt() may return, and the wall time at which it was determined.
  Lsn newest_;
  int64_t newest_time_us_ = INT64_MIN;
};

}  // namespace sixfold::txn
