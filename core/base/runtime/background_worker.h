// Defines the interface through which an event loop offloads work that would block it. The
// simulator replaces it and runs each job on its only thread, at a later simulated time.
#pragma once

#include <cstddef>
#include <functional>

namespace sixfold {

/// Runs jobs one at a time, in order, outside the thread of the owning event loop.
class BackgroundWorker {
 public:
  /// Waits for the running job and discards the queued ones.
  virtual ~BackgroundWorker() = default;
  /// Queues `job`. After it has run, `done` is called on the loop's thread. Call it only from the
  /// loop's thread.
  virtual void Run(std::function<void()> job, std::function<void()> done) = 0;
  /// Calls part(0) to part(count - 1) once each, in any order and possibly in parallel, and returns
  /// when all have finished. It is meant for jobs that mostly wait for disk I/O. Calls may be
  /// nested.
  virtual void RunParts(size_t count, const std::function<void(size_t)>& part) {
    for (size_t i = 0; i < count; ++i) part(i);
  }
};

}  // namespace sixfold
