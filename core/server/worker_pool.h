// WorkerPool runs a fixed number of event loops, by default one per CPU, and the threads that drive
// them.
//
// An event loop performs network I/O and queues the tasks (sessions) that have a request. The
// thread that drives the loop, its driver, runs these tasks between two iterations. A request
// therefore costs one wakeup and no switch between threads.
//
// A driver loses its loop if its task blocks (BlockingScope) or runs for longer than kStallUs. A
// spare thread then takes over the orphaned loop. The former driver completes its task, posts the
// task back to the loop, and becomes a spare thread.
//
// Completed tasks are finished, which sends their replies, in small batches. The clients then wake
// up together, which is cheaper than a wakeup for each reply. A long task does not delay the batch:
// the pending replies are sent as soon as it blocks or reports long-running work.
//
// A WorkerLimit can restrict how many threads run tasks at the same time. A long task then shares
// its permit with the other tasks whenever it reports long-running work.
//
//   loop:  driven by thread T --(T's task blocks or stalls)--> orphaned --> driven by a spare
//   task:  idle --Ready()--> queued --Run() on a driver--> completed --Finished()--> idle
//
// Invariants
// 1. A loop has one driver at a time. LoopSlot::ticket_ is odd while a task runs. A
//    compare-and-swap on it decides between the driver that completes the task and a thread that
//    takes the loop away.
// 2. Task::Run() never runs concurrently with itself. All other work of a task happens on its loop.
// 3. There are at most kMaxThreads threads. At that limit, an orphaned loop waits until a thread
//    becomes free.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "core/base/blocking.h"
#include "core/server/capacity/worker_limit.h"

namespace sixfold {
class EventLoop;
}

namespace sixfold::server {

class LoopSlot;

/// Defines a unit of work for the pool, normally a connection that has received a request.
class Task {
 public:
  virtual ~Task() = default;
  /// Performs the work on a worker thread, outside the event loop's callbacks. It may block.
  virtual void Run() = 0;
  /// Runs on the task's event loop after Run() has returned.
  virtual void Finished() = 0;
  /// Returns the hook to notify when Run() starts and stops blocking, or null.
  virtual BlockingHook* wait_hook() { return nullptr; }
};

/// Points to the counters that the watchdog reads. It suspects a hang if tasks are busy but make no
/// progress. Either pointer may be null.
struct WorkerGauges {
  /// Incremented whenever a task completes.
  std::atomic<uint64_t>* progress = nullptr;
  /// The number of tasks that are queued or running and not blocked.
  std::atomic<uint32_t>* busy = nullptr;
};

/// Runs tasks on a set of event loops, as described at the top of this file.
class WorkerPool {
 public:
  WorkerPool(size_t loops, WorkerGauges gauges);
  ~WorkerPool();

  /// Starts one driver for each loop, and the thread that detects stalled tasks.
  void Start();
  /// Stops the loops and joins all threads. Waits for the tasks that are running.
  void Stop();

  /// Returns the number of event loops. Each is held by one LoopSlot, which slot() returns.
  size_t loop_count() const { return slots_.size(); }
  LoopSlot& slot(size_t index) { return *slots_[index]; }
  /// Returns the loop with the fewest sessions among those in use.
  LoopSlot& LeastLoaded();
  /// Makes LeastLoaded() choose among the first `count` loops. Thread-safe.
  void UseLoops(size_t count) { loops_in_use_.store(count); }
  WorkerLimit& limit() { return limit_; }

  /// Queues a task to be run. Call it only on the event loop of `slot`.
  void Ready(LoopSlot& slot, Task* task);
  /// Returns the number of worker threads, including spare ones.
  uint32_t threads() const;

 private:
  struct Worker;
  struct Shared;

  /// Runs a worker thread: waits for an orphaned loop, drives it, and repeats until the pool stops.
  void DriveLoops(Worker& worker);
  /// Drives one loop until it is taken away or the pool stops.
  void Drive(Worker& worker, LoopSlot& slot);
  void RunTask(Worker& worker, LoopSlot& slot, Task* task);
  void FinishCompletedTasks(LoopSlot& slot);
  /// Takes the loop from its driver. Returns false unless the task identified by `ticket` is still
  /// running (invariant 1).
  bool TakeAway(LoopSlot& slot, uint64_t ticket);
  void AddOrphan(LoopSlot& slot);
  void DetectStalls();
  void StartThread();

  std::vector<std::unique_ptr<LoopSlot>> slots_;
  std::atomic<size_t> loops_in_use_{SIZE_MAX};
  WorkerLimit limit_;
  WorkerGauges gauges_;
  std::unique_ptr<Shared> shared_;
};

/// Holds one event loop of the pool and the queue of its tasks.
class LoopSlot {
 public:
  LoopSlot();
  ~LoopSlot();

  EventLoop& events() { return *events_; }
  std::atomic<uint32_t> attached{0};  // The number of sessions that belong to this loop.

 private:
  friend class WorkerPool;
  struct Queue;

  std::unique_ptr<EventLoop> events_;
  std::unique_ptr<Queue> queue_;
  /// A counter that is odd while the driver runs a task and even otherwise (invariant 1).
  std::atomic<uint64_t> ticket_{0};
  uint64_t last_seen_ticket_ = 0;  // The ticket at the previous check for stalled tasks.
};

}  // namespace sixfold::server
