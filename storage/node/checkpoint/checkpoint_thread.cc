#include "storage/node/checkpoint/checkpoint_thread.h"

#include "core/base/check.h"

namespace sixfold::storage {

void CheckpointThread::RunExclusive(std::function<void()> job, std::function<void()> done) {
  CHECK(!busy_);
  busy_ = true;
  Run(std::move(job), [this, done = std::move(done)] {
    done();
    busy_ = false;
  });
}

void CheckpointThread::RunExclusiveWhenIdle(std::function<void()> job, std::function<void()> done) {
  waiting_.push_back(
      [this, job = std::move(job), done = std::move(done)] { RunExclusive(job, done); });
}

void CheckpointThread::Run(std::function<void()> job, std::function<void()> done) {
  const auto began_us = std::make_shared<uint64_t>();
  ++unfinished_;
  worker_->Run(
      [&clock = clock_, began_us, job = std::move(job)] {
        *began_us = clock.MonotonicNanos() / 1'000;
        job();
      },
      [this, began_us, done = std::move(done), alive = alive_] {
        if (*alive) {
          --unfinished_;
          budget_.Charge(*began_us, clock_.MonotonicNanos() / 1'000);
        }
        done();
      });
}

bool CheckpointThread::StartWaitingJob() {
  started_waiting_job_ = has_waiting_jobs() && !started_waiting_job_;
  if (!started_waiting_job_) return false;
  waiting_.front()();
  waiting_.pop_front();
  return true;
}

}  // namespace sixfold::storage
