// RequestThreads runs each job on a thread of its own, up to a limit. Jobs never wait in a queue,
// because a job may be waiting for a later one: a statement of the Data API can wait for a row lock
// that only a CommitTransaction releases.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "core/base/runtime/event_loop.h"
#include "core/base/runtime/worker_thread.h"

namespace sixfold::rds {

class RequestThreads {
 public:
  /// `loop` must outlive the object. The destructor waits for the running jobs.
  RequestThreads(EventLoop& loop, size_t max_threads) : loop_(loop), max_threads_(max_threads) {}

  /// Starts `job`, and runs `done` on the event loop's thread afterwards. Returns false and does
  /// nothing if all threads are busy.
  bool TryRun(std::function<void()> job, std::function<void()> done);

 private:
  EventLoop& loop_;
  const size_t max_threads_;
  std::vector<std::unique_ptr<WorkerThread>> threads_;
  std::vector<WorkerThread*> idle_;
};

}  // namespace sixfold::rds
