// Owns the state that makes an AZ readable: the shared memory with the recent layer, the choice of
// the copy whose base store readers use (the served copy), and the background work that moves the
// log on from there (checkpoints, group splits and the log archive).
//
//   durable batches --> recent layer --checkpoint--> base stores
//
// The recent layer holds the newest row versions, and a base store holds a copy's checkpointed
// rows. Readers are all database instances that read this AZ, including the writer. Nothing is
// served before Start(), which needs the id of the volume. A daemon that has lost both of its disks
// learns the id from a peer. Functions that need Start() say so.
//
// Invariants:
//  1. A copy becomes the served copy only if its base store reaches the start of the recent layer
//     and retains row versions for the snapshots that are registered in this AZ.
//  2. The floor of a base store is published before readers are sent to it.
//  3. writer_epoch() and writer_vdl() never decrease.
//
// Must be used only on the home thread, which runs the daemon's event loop.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/base/check.h"
#include "storage/node/apply/apply_monitor.h"
#include "storage/node/apply/read_watch.h"
#include "storage/node/apply/retired_environments.h"
#include "storage/node/apply/shared_memory.h"
#include "storage/node/checkpoint/checkpointer.h"
#include "storage/node/checkpoint/group_growth.h"
#include "storage/node/checkpoint/run_merger.h"
#include "storage/node/disk/log_archive.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/node_options.h"
#include "storage/node/state/node_seams.h"

namespace sixfold::storage {

class ServingState {
 public:
  /// Holds the functions through which this class asks other parts of the daemon for work.
  struct Callbacks {
    /// Requests a new base store for a copy. Returns false if no new rebuild was requested.
    std::function<bool(CopySlot&)> rebuild_base_store;
    /// Asks the writer to log splits and merges of protection groups.
    std::function<void(const GroupChangeRequest&)> request_group_changes;
  };

  /// The references must outlive this object.
  ServingState(const NodeSeams& seams, const NodeOptions& options, CopySet& copies,
               Callbacks callbacks);

  /// Opens the recent layer and starts the background work. The id of the volume must be known.
  /// Returns an error if the shared memory cannot be opened; the call may then be repeated.
  Status Start();
  /// Waits for the running background job of the checkpointer and drops the queued ones. Call it
  /// before destroying anything that those jobs use. Only destruction may follow.
  void Stop();
  bool started() const { return feeder_ != nullptr; }

  /// Returns true if the shared memory is intact. Otherwise discards it and requests a restart of
  /// the daemon, which is the only way to rebuild it. Needs Start().
  bool VerifySharedMemory();
  /// Prepares every usable copy for readers, and replaces the served copy if necessary. Call it
  /// periodically. Needs Start().
  void UpdateServedCopy();
  /// Selects a served copy if there is none or the current one has become unusable.
  void ChooseServedCopy();
  /// Sends readers to the other copy if they use `slot` and the other copy can serve them.
  void MoveReadersOff(const CopySlot& slot);
  /// Makes readers reopen the base store of `slot` if they use it, after its groups have changed.
  void OnGroupsChanged(const CopySlot& slot);
  /// Restarts the recent layer from a base store that is ahead of it, if no log continues from the
  /// layer's position. This happens after a base store has been rebuilt.
  void ResetRecentIfStranded();

  /// Records a message in which the writer of `epoch` announced `vdl`, unless a newer epoch is
  /// known. `sent_ns` is the send time on this host's monotonic clock, or 0 if it is not known.
  void RecordWriterProgress(Epoch epoch, Lsn vdl, uint64_t sent_ns);
  /// Records that the log is durable up to `vdl`, as another daemon has reported.
  void RecordVdl(Lsn vdl);
  /// Applies a slice of durable log to the recent layer, and posts a task for the rest.
  void AdvanceRecent();
  /// Starts the checkpoints, maintenance and archiving that are due. The log from `log_pin` on is
  /// not recycled. Needs Start().
  void TickBackgroundWork(Lsn log_pin);
  /// Requests the splits and merges of protection groups that are due. Needs Start().
  void TickGroupGrowth();
  /// Starts the merges of sorted runs that are due. Needs Start().
  void TickMerges() { merger_->Tick(); }
  /// Returns the worker that reads the base stores for peers and for the backup. Needs Start().
  BackgroundWorker& export_worker() const { return *export_worker_; }
  /// Terminates processes that have held a read transaction for too long. Needs Start().
  void WatchReaders();

  /// Publishes the oldest LSN that the served copy can read, so that readers of older snapshots go
  /// to another AZ.
  void PublishFloor();
  /// Publishes how many corruptions the copies have found and repaired. Needs Start().
  void PublishCorruptionCounts();

  /// feeder(), checkpointer() and checkpoint_thread() need Start().
  RecentFeeder& feeder() const {
    CHECK(feeder_ != nullptr);
    return *feeder_;
  }
  Checkpointer& checkpointer() const {
    CHECK(checkpointer_ != nullptr);
    return *checkpointer_;
  }
  CheckpointThread& checkpoint_thread() const { return checkpointer().thread(); }

  /// Returns the served copy, or null if no copy can serve.
  const CopySlot* served() const { return served_; }
  /// Returns true if instances can read from this AZ.
  bool readable() const { return served_ != nullptr && !feeder().recent().corrupt(); }
  /// Returns the newest epoch of any writer that has contacted this daemon.
  Epoch writer_epoch() const { return writer_epoch_; }
  /// Returns the highest VDL that a writer has announced.
  Lsn writer_vdl() const { return writer_vdl_; }
  /// Returns the time since that writer's last message, or since this daemon started.
  uint64_t writer_silence_ms() const { return seams_.clock.MonotonicMillis() - writer_heard_ms_; }
  /// Returns true if a writer has been heard from within the last half second.
  bool HasWriter() const;
  ApplyStatus apply_status() const { return apply_monitor_.status(); }
  /// Returns the LSN up to which the log is archived, or 0 if nothing is.
  Lsn archived() const { return archive_ != nullptr ? archive_->archived() : Lsn(); }
  /// Returns a warning for the operator if the shared memory is too small. Needs Start().
  std::optional<std::string> SizeWarning() const { return shared_memory_->SizeWarning(); }

 private:
  std::unique_ptr<BackgroundWorker> MakeWorker() const;
  StatusOr<bool> ReadCounterFromBaseStore(std::string_view key, std::string* value);
  /// Raises the floor of a base store that may lack row versions for this AZ's snapshots. Returns
  /// true once it is safe to read.
  bool CanBeServed(const CopySlot& slot) const;
  bool PrepareForSnapshots(CopySlot& slot);
  /// Serves the other copy if it can read more of the backtrack window.
  void PreferCompleteWindow();
  void PublishServedCopy();
  void PublishLag();

  const NodeSeams& seams_;
  const NodeOptions& options_;
  CopySet& copies_;
  const Callbacks callbacks_;

  // Start() creates these.
  std::unique_ptr<SharedMemory> shared_memory_;
  std::unique_ptr<RecentFeeder> feeder_;
  std::unique_ptr<Checkpointer> checkpointer_;
  std::unique_ptr<RunMerger> merger_;
  std::unique_ptr<BackgroundWorker> export_worker_;
  std::unique_ptr<GroupGrowth> growth_;
  std::unique_ptr<GroupGrowth> sibling_growth_;  // For a copy that splits its groups by itself.
  std::unique_ptr<LogArchive> archive_;          // Null if no archive is configured.

  const CopySlot* served_ = nullptr;
  Epoch writer_epoch_;
  Lsn writer_vdl_;
  uint64_t writer_heard_ms_ = seams_.clock.MonotonicMillis();
  ApplyMonitor apply_monitor_;
  ReadWatch read_watch_;
  RetiredEnvironments retired_;
  uint64_t watched_ms_ = 0;  // The time at which read_watch_ last ran.
  bool advance_posted_ = false;
  bool restart_requested_ = false;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage
