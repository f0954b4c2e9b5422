// Runs background jobs on a real thread, optionally at reduced I/O and CPU priority.
#pragma once

#include <memory>

#include "core/base/runtime/background_worker.h"
#include "core/base/runtime/task_loop.h"

namespace sixfold {

/// Implements BackgroundWorker with one dedicated thread. RunParts() uses up to four threads,
/// including the caller's.
class WorkerThread final : public BackgroundWorker {
 public:
  enum class Priority {
    kNormal,
    kLowIo,        // Idle I/O priority, for work that can be delayed by seconds.
    kLowIoAndCpu,  // Idle I/O priority and reduced CPU priority.
  };

  /// Starts the thread. Completion callbacks are posted to `home`.
  explicit WorkerThread(TaskLoop& home, Priority priority = Priority::kNormal);
  ~WorkerThread() override;
  void Run(std::function<void()> job, std::function<void()> done) override;
  void RunParts(size_t count, const std::function<void(size_t)>& part) override;

 private:
  struct Queue;
  std::unique_ptr<Queue> queue_;
};

/// Gives the calling thread normal I/O priority until the end of the scope, regardless of its
/// worker's priority. Threads started in the scope inherit it. Use it for a job that other work is
/// waiting for.
class NormalIoPriorityScope {
 public:
  /// Has no effect if `enabled` is false.
  explicit NormalIoPriorityScope(bool enabled);
  ~NormalIoPriorityScope();
  NormalIoPriorityScope(const NormalIoPriorityScope&) = delete;
  NormalIoPriorityScope& operator=(const NormalIoPriorityScope&) = delete;

 private:
  const int previous_;  // The previous priority, or -1 if it was not changed.
};

}  // namespace sixfold
