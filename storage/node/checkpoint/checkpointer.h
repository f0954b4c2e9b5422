// Runs the checkpoints of an AZ. A checkpoint moves durable changes from the recent layer (in
// shared memory) into the base stores of the AZ's copies (on disk), in bulk and on a background
// thread (the checkpoint thread). Afterwards the recent layer is trimmed and the log is recycled.
//
// A checkpoint starts every `interval_ms` or after `bytes` of log, whichever comes first
// (checkpoint_schedule.h), and when the volume has become idle. It includes only changes that are
// at least `age_min_ms` old, so that shorter statements need not register their MVCC read
// snapshots. Before it starts, its target LSN is published and the registered snapshots are read
// (snapshot_table.h). It is spread over the daemon's turn (checkpoint_pacer.h). BaseMaintenance
// runs between checkpoints.
//
// The home thread (the thread of the event loop) owns everything except the LMDB write transactions
// of the base stores.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <tuple>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/task_loop.h"
#include "storage/node/apply/recent_feeder.h"
#include "storage/node/checkpoint/base_maintenance.h"
#include "storage/node/checkpoint/checkpoint_thread.h"
#include "storage/node/checkpoint/checkpoint_turn.h"
#include "storage/node/checkpoint/copy_checkpoint.h"
#include "storage/node/checkpoint/host_checkpoint_lock.h"
#include "storage/node/checkpoint/idle_detector.h"
#include "storage/node/checkpoint/write_results.h"

namespace sixfold::storage {

struct CheckpointOptions {
  uint64_t interval_ms = 300'000;  // With a longer interval, more changes share a page write.
  uint64_t bytes = 512 << 20;      // This much log starts a checkpoint early.
  uint64_t turns = 1;              // The number of daemons that take turns within an interval.
  uint64_t turn = 0;               // This daemon's place among them.
  uint64_t daemons_on_disk = 1;    // See DiskBudget.
  bool paced = false;              // Pacing needs a worker that has a thread of its own.
  int host_lock_fd = -1;           // The file of the HostCheckpointLock, if any.
  /// The volume is idle after `idle_ms` in which its log has grown by less than `idle_log_bytes`.
  uint64_t idle_ms = 45'000;
  uint64_t idle_log_bytes = 1 << 20;
  /// If this is set, an idle volume's logs shrink as they do after Checkpointer::ReleaseLog().
  bool releases_idle_log = false;
  /// Younger changes are left for a later checkpoint.
  uint64_t age_min_ms = 1'000;
  /// Older snapshots are no longer retained.
  uint64_t snapshot_age_max_ms = 86'400'000;
  /// Log retained before the slowest member's position (log_retention.h).
  uint64_t keep_log_bytes = 256 << 20;
};

class Checkpointer {
 public:
  /// The references must outlive this object. `worker` provides the checkpoint thread.
  Checkpointer(TaskLoop& loop, const Clock& clock, std::unique_ptr<BackgroundWorker> worker,
               RecentFeeder& feeder, const std::vector<std::unique_ptr<CopySlot>>& slots,
               const CheckpointOptions& options);
  ~Checkpointer();

  /// Starts a checkpoint or maintenance if any is due. The log from `pin` on is not recycled,
  /// because peers or the archive still need it. Call it at least every 100 ms while the log grows
  /// or has_jobs() is true.
  void Tick(Lsn pin);
  /// Sets a callback for when groups of a base store have been split or merged. Readers of that
  /// base store must then reopen it.
  void set_on_groups_changed(std::function<void(const CopySlot&)> on_groups_changed) {
    on_groups_changed_ = std::move(on_groups_changed);
  }
  /// Calls that callback.
  void NotifyGroupsChanged(const CopySlot& slot) const {
    if (on_groups_changed_) on_groups_changed_(slot);
  }
  bool checkpointing() const { return checkpointing_; }
  /// Returns true while any job is running or waiting for the checkpoint thread.
  bool has_jobs() const { return thread_.has_jobs() || !forced_ms_.empty(); }
  /// Makes the running checkpoint, if there is one, continue without pauses. Call it when urgent
  /// work has to wait for the checkpoint thread.
  void Hurry();
  /// Returns true if the volume is idle, as CheckpointOptions defines it.
  bool idle() const { return activity_.idle(); }
  /// Returns true from the start of a checkpoint until maintenance has removed the dropped rows and
  /// the old versions that it can remove.
  bool may_trim_base_stores() const { return maintenance_.may_trim(); }
  /// Forces a checkpoint of everything that is applied now. It starts when that is `age_min_ms`
  /// old, because younger transactions have not registered their snapshots yet.
  void ForceCheckpoint();
  /// Prepares for a pause of the cluster: until more is written, the logs retain only what a copy,
  /// a peer or the backup still needs, regardless of `keep_log_bytes`.
  void ReleaseLog();
  /// Forces a checkpoint because a base store is about to be copied, unless one is pending or began
  /// in the last two seconds. The receiving copy may be unable to use an old image, and would
  /// otherwise wait for the next scheduled checkpoint.
  void CheckpointForRebuild();
  /// Checkpoints to exactly `lsn` as soon as possible, and then suspends checkpoints, so that the
  /// base stores of two AZs can be compared at the same LSN. Normal operation resumes when this is
  /// called with LSN 0, or when the recent layer is full.
  void HoldAt(Lsn lsn) { hold_lsn_ = lsn; }
  /// Keeps checkpoints from passing `lsn`, which must be a past value of the feeder's checkpoint
  /// limit in any AZ, or kMaxLsn to lift the limit. With `force`, the base stores are checkpointed
  /// to exactly `lsn` as soon as it is `age_min_ms` old. The limit overrides HoldAt().
  void LimitTo(Lsn lsn, bool force) {
    limit_ = lsn;
    forces_limit_ = force;
  }
  /// Returns the lowest applied LSN of the serving base stores, or kMaxLsn if no copy is serving.
  Lsn checkpointed() const;
  /// Returns the fraction of the time from the end of the last checkpoint to the start of the next
  /// one that has passed, from 0 to 1.
  double ProgressToNextCheckpoint() const;

  /// Publishes `target`, and returns the snapshots whose versions a write to a base store must
  /// retain.
  CheckpointFloors PrepareFloors(Lsn target);
  CheckpointThread& thread() { return thread_; }
  WriteResults& results() { return results_; }

 private:
  /// Records how far the log could be checkpointed at some time.
  struct Sample {
    uint64_t at_ms;
    Lsn applied;
  };
  void RecordApplied(uint64_t now_ms);
  bool TakeForcedRequests(uint64_t now_ms, Lsn target);
  /// Returns the highest LSN that was applied at least `age_min_ms` ago, or 0 if there is none.
  Lsn OldEnoughLsn(uint64_t now_ms);
  bool ShouldCheckpoint(uint64_t now_ms, Lsn target);
  /// Returns true if a scheduled checkpoint may start. It waits for the checkpoint of another
  /// daemon on this host, unless it is overdue.
  bool TakeScheduledTurn(uint64_t now_ms, Lsn target);
  /// Returns the LSN above which the recent layer must retain its row versions.
  Lsn NeededInRecent() const;
  /// Returns true if a copy needs a checkpoint to recycle its log or to catch up with the other
  /// copy.
  bool IsDueForSpace(uint64_t now_ms, Lsn target) const;
  /// Returns the size of the recent layer as a fraction of its limit.
  double RecentFill() const;
  /// Returns the bytes of log between two checkpoints under the present load.
  uint64_t LogInterval() const;
  CheckpointTurn::Position TurnPosition() const;
  bool IsAwaited() const;
  void UpdatePace();
  void Start(Lsn target, bool paced);
  bool IsHeldForComparison(Lsn target);
  StatusOr<CopyCheckpoint> Prepare(CopySlot& slot, Lsn target);
  std::vector<CopyCheckpoint> PrepareCopies(Lsn target);
  /// Returns the bytes of log by which the copy's base store has advanced.
  uint64_t RecordResult(const CopyCheckpoint& copy);
  /// Returns the number of intervals, with its fraction, since the last checkpoint began.
  double IntervalsSinceCheckpoint() const;
  /// Returns true if a merge is overdue, and the next checkpoint is not.
  bool YieldsToMerges() const;
  void FinishCheckpoint();
  void RecycleLogs();
  void TrimRecentLayer();

  TaskLoop& loop_;
  const Clock& clock_;
  RecentFeeder& feeder_;
  const std::vector<std::unique_ptr<CopySlot>>& slots_;
  CheckpointOptions options_;
  std::deque<Sample> samples_;
  uint64_t last_checkpoint_ms_ = 0;
  uint64_t last_log_interval_ = options_.bytes;  // LogInterval() when the last checkpoint began.
  double checkpoint_intervals_ = 0;              // The length of the last checkpoint.
  IdleDetector activity_;
  HostCheckpointLock host_lock_{options_.host_lock_fd};
  struct Pace;
  std::shared_ptr<Pace> pace_;  // Null unless a checkpoint is running.
  Lsn release_until_;           // ReleaseLog() is in effect while the applied LSN is below this.
  /// When the first and the last request of ForceCheckpoint() are due.
  std::vector<uint64_t> forced_ms_;
  bool checkpointing_ = false;  // The running job is a checkpoint.
  /// The LSN that HoldAt() has set, or 0.
  Lsn hold_lsn_;
  Lsn limit_ = kMaxLsn;  // See LimitTo().
  bool forces_limit_ = false;
  /// The expired snapshots that have been logged, as (process, connection, LSN).
  std::set<std::tuple<int, uint64_t, Lsn>> too_old_;
  /// The recent layer has been trimmed up to this LSN.
  Lsn trimmed_;
  bool trim_posted_ = false;
  uint64_t next_move_retry_ms_ = 0;  // For RecentLayer::RetryFailedMove().
  std::function<void(const CopySlot&)> on_groups_changed_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  /// The `pin` of the last Tick().
  Lsn pin_ = kMaxLsn;
  WriteResults results_{clock_};
  BaseMaintenance maintenance_;
  CheckpointThread thread_;  // It is destroyed first, because its jobs use the other members.
};

}  // namespace sixfold::storage
