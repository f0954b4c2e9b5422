// A BackgroundWorker with a thread of its own.
#pragma once

#include <memory>

#include "core/base/runtime/background_worker.h"
#include "core/base/runtime/task_loop.h"

namespace sixfold {

class WorkerThread final : public BackgroundWorker {
 public:
  enum class Priority {
    kNormal,
    kReadAndWriteLast,  ///< at the disk: what can wait for seconds, unlike the log's writes
    kLast,              ///< … and at the processor
  };

  explicit WorkerThread(TaskLoop& home, Priority priority = Priority::kNormal);
  ~WorkerThread() override;
  void Run(std::function<void()> job, std::function<void()> done) override;
  void RunParts(size_t count, const std::function<void(size_t)>& part) override;

 private:
  struct Queue;
  std::unique_ptr<Queue> queue_;
};

/// While it lives the calling thread, and those it starts, get their turn at the disk as all others
/// do, whatever their worker's priority: for a job that is waited for.
class InTurnAtDisk {
 public:
  explicit InTurnAtDisk(bool wanted);
  ~InTurnAtDisk();
  InTurnAtDisk(const InTurnAtDisk&) = delete;
  InTurnAtDisk& operator=(const InTurnAtDisk&) = delete;

 private:
  const int before_;  // -1: nothing was changed
};

}  // namespace sixfold
