// The background thread of a simulated process, which runs checkpoints and similar jobs.
#pragma once

#include <deque>
#include <functional>
#include <utility>

#include "core/base/runtime/background_worker.h"
#include "test/sim/sim_world.h"

namespace sixfold::sim {

/// Runs each job atomically after a random delay, and its completion callback after another delay.
/// A crash can therefore occur before the job, between the two, or after both.
class SimWorker final : public BackgroundWorker {
 public:
  explicit SimWorker(SimProcess& process) : process_(process) {}

  void Run(std::function<void()> job, std::function<void()> done) override {
    jobs_.push_back({std::move(job), std::move(done)});
    if (jobs_.size() == 1) Next();
  }

 private:
  struct Job {
    std::function<void()> run;
    std::function<void()> done;
  };
  void Next() {
    const uint64_t delay_us =
        process_.world().Between(1'000, 30'000) + process_.host().job_delay_us;
    next_ = process_.loop().After(delay_us, [this] {
      jobs_.front().run();
      notify_timer_ =
          process_.loop().After(process_.world().Between(1, 5'000), [this] { NotifyDone(); });
    });
  }
  void NotifyDone() {
    const std::function<void()> done = std::move(jobs_.front().done);
    jobs_.pop_front();
    if (!jobs_.empty()) Next();
    done();
  }

  SimProcess& process_;
  std::deque<Job> jobs_;
  TaskLoop::Timer next_;
  TaskLoop::Timer notify_timer_;
};

}  // namespace sixfold::sim
