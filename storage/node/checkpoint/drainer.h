// Moves durable log from the recent layer into the bases of an AZ's copies, seldom and in bulk, on
// a thread of its own; then trims the recent layer and recycles the log.
//
// A drain starts every interval_ms or so many bytes of log, whichever is first, and takes
// what is at least a second old, so that statements shorter than that need no registered snapshot.
// Before it the target is published and the registered snapshots are read (snapshot_table.h). Both
// bases are drained at once, and several groups of each: they wait for syncs most of the time.
//
// Between two drains there is room for splits and merges of groups, and for removing what dropped
// tables left. Of a volume that is written without a pause so much can be copied as drains bring,
// and removed where it was: a drain that is due waits for it, and once the recent layer is full so
// does the writer.
// The home thread owns everything but the LMDB write transactions of the bases.
#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <tuple>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/background_worker.h"
#include "core/base/runtime/task_loop.h"
#include "storage/node/apply/recent_feeder.h"
#include "storage/node/checkpoint/drain_troubles.h"
#include "storage/node/disk/copy_slot.h"

namespace sixfold::storage {

struct DrainOptions {
  uint64_t interval_ms = 300'000;  // the longer, the more changes share a page
  uint64_t phase_ms = 0;           // drain_turns.h
  uint64_t bytes = 512 << 20;      // of log: then earlier
  uint64_t age_min_ms = 1'000;
  uint64_t history_seconds = 0;  // the history window (copy/moments.h); 0: none
  uint64_t snapshot_age_max_ms = 86'400'000;
  uint64_t keep_log_bytes = 256 << 20;  // Kept behind the slowest member (log_retention.h).
};

class Drainer {
 public:
  Drainer(TaskLoop& loop, const Clock& clock, std::unique_ptr<BackgroundWorker> worker,
          RecentFeeder& feeder, const std::vector<std::unique_ptr<CopySlot>>& slots,
          const DrainOptions& options);
  ~Drainer();

  /// Every 100 ms or so.
  /// `pin`: log from here on is still needed by peers.
  void Tick(Lsn pin);
  /// Runs a job beside the home thread, in turn with drains, then `done` at home.
  void RunInBackground(std::function<void()> job, std::function<void()> done);
  /// … with nothing else begun before `done` has returned. Not while busy().
  void RunAlone(std::function<void()> job, std::function<void()> done);
  /// Calls RunAlone() at the first tick at which nothing else is under way.
  void RunAloneWhenIdle(std::function<void()> job, std::function<void()> done);
  /// Told when groups of a slot's base were split or merged: who reads it must open it anew.
  void set_on_regrouped(std::function<void(const CopySlot&)> on_regrouped) {
    on_regrouped_ = std::move(on_regrouped);
  }
  bool busy() const { return busy_; }
  /// Forces a checkpoint of everything that is applied now. It starts when that is `age_min_ms`
  /// old, because younger transactions have not registered their snapshots yet.
  void DrainSoon();
  /// The same because a peer begins to copy a base, unless one has just been drained: what the base
  /// lacks the copy may lack for good, and else it waits for the next turn.
  void DrainForPeer();
  /// Drains to exactly there as soon as it may, then nowhere until another call, so that bases of
  /// two AZs meet. 0: as ever. So it is, too, once the recent layer is full.
  void MeetAt(Lsn lsn) { meeting_ = lsn; }
  /// Lowest LSN all serving bases hold.
  Lsn drained() const;

 private:
  struct Sample {
    uint64_t at_ms;
    Lsn applied;
  };
  void NoteApplied(uint64_t now_ms);
  bool TakeForcedRequests(uint64_t now_ms, Lsn target);
  void NoteMoment(uint64_t now_ms, Lsn applied);
  Lsn OldEnough(uint64_t now_ms);
  bool ShouldDrain(uint64_t now_ms, Lsn target) const;
  Lsn NeededInRecent() const;
  bool IsDueForSpace(uint64_t now_ms, Lsn target) const;
  void Start(Lsn target);
  bool Meets(Lsn target);
  struct Work;
  StatusOr<Work> Prepare(CopySlot& slot, Lsn target);
  DrainFloors Floors(Lsn target);
  void Report(CopySlot& slot, const Status& status);
  void NoteLostRows(CopySlot& slot, size_t rows);
  void Finished();
  void RecycleLogs();
  void TrimSome();
  bool TakeOthersTurn(bool drain_waits);
  bool TrimBases();
  bool RegroupSome(bool drain_waits);
  void RegroupTurnDone(CopySlot& slot, const StatusOr<size_t>& bytes);

  TaskLoop& loop_;
  const Clock& clock_;
  RecentFeeder& feeder_;
  const std::vector<std::unique_ptr<CopySlot>>& slots_;
  DrainOptions options_;
  std::deque<Sample> samples_;
  std::vector<Moment> moments_;  // that some base may not have listed yet
  uint64_t next_moment_ms_ = 0;
  uint64_t last_drain_ms_ = 0;
  bool busy_ = false;
  std::deque<std::function<void()>> when_idle_;  // one for each request that is waiting
  bool ran_waiting_job_ = false;                 // in the last turn
  std::vector<uint64_t> forced_ms_;  // When the first and the last request of DrainSoon() are due.
  uint64_t others_bytes_ = 0;        // that others may copy or remove before the next drain
  bool trimmed_last_ = false;
  bool draining_ = false;  // what busy_ is about
  Lsn meeting_;
  std::set<std::tuple<int, uint64_t, Lsn>> too_old_;  // snapshots named: process, connection, LSN
  DrainTroubles troubles_;
  Lsn trimmed_;
  bool trim_posted_ = false;
  std::function<void(const CopySlot&)> on_regrouped_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  Lsn pin_ = kMaxLsn;
  std::unique_ptr<BackgroundWorker> worker_;
};

}  // namespace sixfold::storage
