// What one process has of one AZ: its progress page, its snapshot table, and the environments that
// the AZ's daemon names there, with a pool of read transactions over them. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/mutex.h"
#include "storage/copy/base_reader.h"
#include "storage/recent/progress_page.h"
#include "storage/recent/recent_cursor.h"
#include "storage/recent/snapshot_table.h"
#include "storage/recent/watched_file.h"

namespace sixfold::storage {

/// The environments of one generation.
struct ReadPlaces {
  uint64_t generation = 0;
  std::unique_ptr<RecentEnv> recent;
  std::shared_ptr<BaseReader> base;

  /// A page could not be read and shows zeros (map_guard.h): nothing is read here any more.
  bool faulted() const;
};

class AzMaps;

/// The LMDB transactions of one view; pooled, because opening them costs a lock and a reader slot.
/// Recent is renewed first, then the base when it is touched: what a drain took out of recent
/// meanwhile is in the base by then. Where the base has all that the view may see (an old snapshot,
/// a volume that is only read) recent is left alone, and its transaction is not active.
struct ReadState {
  AzMaps* az = nullptr;
  std::shared_ptr<const ReadPlaces> places;
  std::unique_ptr<LmdbReadTxn> recent;
  std::unique_ptr<RecentCursor> recent_cursor;  // for Get
  std::unique_ptr<BaseView> base;

  Status Renew(Lsn lsn);
  void Release();
  bool reads_recent() const { return recent->active(); }
};

class AzMaps final : public SnapshotRegistry {
 public:
  /// `directory` is the recent layer's. Unavailable while no daemon has made it or it serves no
  /// copy.
  static StatusOr<std::unique_ptr<AzMaps>> Open(const std::string& directory);
  ~AzMaps() override;

  const ProgressPage& page() const { return progress_.page(); }
  Lsn applied() const { return Lsn(page().applied.load(std::memory_order_acquire)); }
  /// It has reached `lsn`, and its base still has what was replaced since (a rebuilt one has not).
  bool CanRead(Lsn lsn) const {
    return applied() >= lsn && page().floor.load(std::memory_order_relaxed) <= lsn.value() &&
           !corrupt();
  }
  /// Returns the LSN of the last catalog change that is readable here.
  Lsn catalog() const;
  /// Returns true if any process has found corruption in this AZ's shared memory.
  bool corrupt() const { return page().corrupt.load(std::memory_order_relaxed) != 0; }
  /// Stops all readers of this AZ, and makes its daemon rebuild the shared memory.
  void ReportCorruption() const { progress_.page().corrupt.store(1); }
  /// Returns true if the files were deleted or replaced, so that no daemon will see them again.
  bool Abandoned() const;
  /// Releases the memory of abandoned maps. Threads that still use this object get errors.
  void Retire();
  /// Closes environments that the daemon has replaced, so that their space is freed.
  void ReleaseStalePlaces();
  bool WaitApplied(Lsn lsn, uint64_t timeout_us) const {
    return progress_.WaitApplied(lsn, timeout_us);
  }

  StatusOr<std::unique_ptr<ReadState>> TakeState();
  void GiveBack(std::unique_ptr<ReadState> state);
  bool IsCurrent(const ReadState& state) const {
    return state.places->generation == page().generation.load(std::memory_order_acquire);
  }

  /// One slot an LSN: call Register once for it. OutOfRange where a drain has gone beyond it.
  Status Register(Lsn lsn, ConnectionId owner, uint64_t now_ns);
  void Unregister(Lsn lsn);
  bool Holds(Lsn lsn) const override;

 private:
  struct Registration {
    SnapshotSlot* slot;
    uint64_t since_ns;
  };

  AzMaps(Progress progress, SnapshotTable snapshots, WatchedFile snapshots_file)
      : progress_(std::move(progress)),
        snapshots_(std::move(snapshots)),
        snapshots_file_(std::move(snapshots_file)) {}
  StatusOr<std::shared_ptr<ReadPlaces>> OpenPlaces(const Progress::Places& named) const;
  StatusOr<std::shared_ptr<const ReadPlaces>> CurrentPlaces() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  Progress progress_;
  SnapshotTable snapshots_;
  const WatchedFile snapshots_file_;

  mutable Mutex mutex_;
  std::shared_ptr<const ReadPlaces> places_ ABSL_GUARDED_BY(mutex_);
  std::vector<std::unique_ptr<ReadState>> pool_ ABSL_GUARDED_BY(mutex_);
  std::map<Lsn, Registration> held_ ABSL_GUARDED_BY(mutex_);
  std::vector<SnapshotSlot*> spare_slots_ ABSL_GUARDED_BY(mutex_);  // claimed, empty
  bool retired_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace sixfold::storage
