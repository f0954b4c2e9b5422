// A background thread of a simulated process whose jobs can block in simulated time.
//
// SimWorker runs a job atomically. A job of the backup makes many calls to the object store, and
// other processes must be able to act between them. Such a job therefore runs on a real thread that
// takes turns with the simulator's thread. Only one of the two runs at a time, so histories remain
// deterministic.
#pragma once

#include <deque>
#include <functional>
#include <semaphore>
#include <thread>

#include "core/base/runtime/background_worker.h"
#include "test/sim/sim_world.h"

namespace sixfold::sim {

class BlockingWorker final : public BackgroundWorker {
 public:
  explicit BlockingWorker(SimProcess& process);
  /// Lets the running job finish without any further delay, and discards the queued ones.
  ~BlockingWorker() override;

  void Run(std::function<void()> job, std::function<void()> done) override;

  /// Returns the worker whose job is calling, or null on the simulator's thread.
  static BlockingWorker* Current();
  /// Blocks the calling job for `delay_ns` of simulated time, or longer if the process is paused.
  /// Returns false at once if the worker is being destroyed.
  bool Sleep(uint64_t delay_ns);
  bool stopping() const { return stopping_; }

 private:
  struct Job {
    std::function<void()> run;
    std::function<void()> done;
  };
  void ThreadMain();
  void ResumeAfter(uint64_t delay_ns);
  /// Lets the first job run until it sleeps or ends, and then continues with the queue.
  void Resume();
  void RunThread();

  SimProcess& process_;
  std::deque<Job> jobs_;
  bool in_job_ = false;
  bool stopping_ = false;
  TaskLoop::Timer resume_;
  std::binary_semaphore job_turn_{0};
  std::binary_semaphore simulator_turn_{0};
  std::thread thread_;
};

}  // namespace sixfold::sim
