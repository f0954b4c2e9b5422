// Gives one process read access to the data of one AZ: the AZ's progress page (progress_page.h),
// its snapshot table (snapshot_table.h), and the environments that its storage daemon
// publishes on that page. These are the recent layer, which holds the newest row versions in shared
// memory, and the base store, which holds the checkpointed rows on disk. Also pools the read
// transactions on those environments. AzMaps is thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/mutex.h"
#include "storage/client/deleted_ranges.h"
#include "storage/copy/base_reader.h"
#include "storage/recent/env/recent_env.h"
#include "storage/recent/env/watched_file.h"
#include "storage/recent/progress_page.h"
#include "storage/recent/snapshot_table.h"

namespace sixfold::storage {

/// The recent layer and the base store of one generation. The storage daemon starts a new
/// generation whenever readers must reopen either of them.
struct ReadEnvironments {
  uint64_t generation = 0;
  std::unique_ptr<RecentEnv> recent;
  std::shared_ptr<BaseReader> base;
  mutable DeletedRanges deleted_ranges;

  /// Returns true if a mapped page could not be read and now shows zeros (map_guard.h). These
  /// environments must not be read any more.
  bool faulted() const;
};

class AzMaps;

/// The read transactions of one ReadView. They are pooled, because opening one takes a lock
/// and an entry in LMDB's reader table.
///
/// The cursor on the recent layer is renewed first, and the transaction on the base store when it
/// is first used. Rows that a checkpoint removes from the recent layer in between are then already
/// in the base store. If the base store holds everything that the view can see (an old snapshot, or
/// a volume without writes), the recent layer is not read.
struct ReadState {
  AzMaps* az = nullptr;
  std::shared_ptr<const ReadEnvironments> envs;
  std::unique_ptr<RecentCursor> recent_cursor;  // Used for point lookups.
  std::unique_ptr<BaseView> base;
  bool reads_recent = false;  // False if the base store has all that the view can see.
  Lsn covered_from;           // The recent layer has all versions above this LSN.

  /// Starts reading at `lsn`. Fails with Unavailable while the AZ's shared memory is being rebuilt,
  /// and with DataLoss if it is found to be corrupt.
  Status Renew(Lsn lsn);
  /// Ends the read transactions, so that LMDB can reuse the pages that they pin.
  void Release();
};

/// The memory maps of one AZ, and the snapshots that this process has registered there.
class AzMaps final : public SnapshotRegistry {
 public:
  /// Opens the AZ whose recent layer is in `directory`. Fails with Unavailable if no running
  /// storage daemon has set up the directory, or if the daemon serves no copy yet.
  static StatusOr<std::unique_ptr<AzMaps>> Open(
      const std::string& directory, size_t open_groups_max = BaseReader::kOpenGroupsMax);
  ~AzMaps() override;

  const ProgressPage& page() const { return progress_.page(); }
  Lsn applied() const { return Lsn(page().applied.load(std::memory_order_acquire)); }
  /// Returns true if the AZ has applied `lsn`, still retains the row versions of that LSN, and is
  /// not corrupt. A base store that was rebuilt at a later LSN lacks those versions.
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
  /// Tells the storage daemon that a read has failed on corrupt data.
  void RequestScrub() const { progress_.page().scrub_requested.store(1); }
  /// Returns true if the files were deleted or replaced, so that no daemon will see them again.
  bool Abandoned() const;
  /// Releases the memory of abandoned maps. Threads that still use this object get errors.
  void Retire();
  /// Closes environments that the daemon has replaced, so that their space is freed.
  void ReleaseStaleEnvironments();
  /// Waits until the AZ has applied `lsn`. Returns false on timeout.
  bool WaitApplied(Lsn lsn, uint64_t timeout_us) const {
    return progress_.WaitApplied(lsn, timeout_us);
  }

  /// Returns a ReadState of the current generation, from the pool if possible. Fails with
  /// Unavailable while the AZ's shared memory is being rebuilt.
  StatusOr<std::unique_ptr<ReadState>> TakeState();
  /// Returns a released ReadState to the pool. Destroys it if it is outdated or the pool is full.
  void ReturnState(std::unique_ptr<ReadState> state);
  /// Returns true if `state` belongs to the AZ's current generation.
  bool IsCurrent(const ReadState& state) const {
    return state.envs->generation == page().generation.load(std::memory_order_acquire);
  }

  /// Registers a snapshot at `lsn` for the connection `owner`, so that checkpoints retain its row
  /// versions. Each LSN takes one slot of the snapshot table and must not be registered twice.
  /// Fails with OutOfRange if a checkpoint has already passed `lsn`.
  Status Register(Lsn lsn, ConnectionId owner, uint64_t now_ns);
  /// Removes the registration of `lsn`, if there is one.
  void Unregister(Lsn lsn);
  bool Holds(Lsn lsn) const override;

 private:
  struct Registration {
    SnapshotSlot* slot;
    uint64_t since_ns;
  };

  AzMaps(Progress progress, SnapshotTable snapshots, WatchedFile snapshots_file,
         size_t open_groups_max)
      : progress_(std::move(progress)),
        snapshots_(std::move(snapshots)),
        snapshots_file_(std::move(snapshots_file)),
        open_groups_max_(open_groups_max) {}
  StatusOr<std::shared_ptr<ReadEnvironments>> OpenEnvironments(const Progress::ServedPaths& paths)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  StatusOr<std::shared_ptr<const ReadEnvironments>> CurrentEnvironments()
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  Progress progress_;
  SnapshotTable snapshots_;
  const WatchedFile snapshots_file_;
  const size_t open_groups_max_;

  mutable Mutex mutex_;
  std::shared_ptr<const ReadEnvironments> envs_ ABSL_GUARDED_BY(mutex_);
  /// The base store of `envs_`, if later generations may keep it. Opening it again after every trim
  /// would cost a page fault for all pages in use.
  std::shared_ptr<BaseReader> lasting_base_ ABSL_GUARDED_BY(mutex_);
  uint64_t base_generation_ ABSL_GUARDED_BY(mutex_) = 0;
  std::vector<std::unique_ptr<ReadState>> pool_ ABSL_GUARDED_BY(mutex_);
  std::map<Lsn, Registration> held_ ABSL_GUARDED_BY(mutex_);
  /// Slots that this process has claimed but does not use at present.
  std::vector<SnapshotSlot*> spare_slots_ ABSL_GUARDED_BY(mutex_);
  bool retired_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace sixfold::storage
