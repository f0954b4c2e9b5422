// Runs the background jobs of a storage daemon that use its disks: checkpoints, maintenance,
// scrubs, repairs and moves. The base stores have one writer at a time, so a job that changes one
// must be exclusive. JobScheduler decides whose job is next.
//
// Must be used only on the home thread, which runs the daemon's event loop.
#pragma once

#include <deque>
#include <functional>
#include <memory>

#include "core/base/clock.h"
#include "core/base/runtime/background_worker.h"
#include "storage/node/checkpoint/disk_budget.h"

namespace sixfold::storage {

class CheckpointThread {
 public:
  /// `clock` must outlive this object. See DiskBudget for `daemons_on_disk`.
  CheckpointThread(const Clock& clock, std::unique_ptr<BackgroundWorker> worker,
                   uint64_t daemons_on_disk)
      : clock_(clock), budget_(daemons_on_disk), worker_(std::move(worker)) {}
  /// Waits for the running job and discards the queued ones.
  ~CheckpointThread() { *alive_ = false; }

  /// Queues `job`, and calls `done` on the home thread after it has run.
  void Run(std::function<void()> job, std::function<void()> done);
  /// Works like Run(), and keeps busy() true until `done` has returned. Requires that busy() is
  /// false.
  void RunExclusive(std::function<void()> job, std::function<void()> done);
  /// Leaves the call of RunExclusive() to a later StartWaitingJob().
  void RunExclusiveWhenIdle(std::function<void()> job, std::function<void()> done);
  /// Starts the job that has waited longest, and returns true if it did. It passes every second
  /// turn, so that a stream of jobs cannot hold up checkpoints. Requires that busy() is false.
  bool StartWaitingJob();

  /// Returns true while an exclusive job is running.
  bool busy() const { return busy_; }
  bool has_waiting_jobs() const { return !waiting_.empty(); }
  /// Returns true while any job is running, queued or waiting.
  bool has_jobs() const { return unfinished_ > 0 || has_waiting_jobs(); }
  /// Returns the budget, to which all jobs are charged.
  DiskBudget& budget() { return budget_; }
  /// Returns the worker, with which a job can run its parts in parallel.
  BackgroundWorker& worker() const { return *worker_; }

 private:
  const Clock& clock_;
  DiskBudget budget_;
  bool busy_ = false;
  size_t unfinished_ = 0;  // The calls of Run() whose `done` is still to come.
  std::deque<std::function<void()>> waiting_;
  bool started_waiting_job_ = false;  // The result of the last StartWaitingJob().
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  std::unique_ptr<BackgroundWorker> worker_;
};

}  // namespace sixfold::storage
