#include "test/sim/backup/blocking_worker.h"

#include "core/base/check.h"

namespace sixfold::sim {

namespace {

thread_local BlockingWorker* worker_of_thread = nullptr;

}  // namespace

BlockingWorker::BlockingWorker(SimProcess& process)
    : process_(process), thread_([this] { ThreadMain(); }) {}

BlockingWorker::~BlockingWorker() {
  stopping_ = true;
  if (in_job_) RunThread();
  job_turn_.release();
  thread_.join();
}

BlockingWorker* BlockingWorker::Current() { return worker_of_thread; }

void BlockingWorker::ThreadMain() {
  worker_of_thread = this;
  for (job_turn_.acquire(); !stopping_; job_turn_.acquire()) {
    in_job_ = true;
    jobs_.front().run();
    in_job_ = false;
    simulator_turn_.release();
  }
}

void BlockingWorker::Run(std::function<void()> job, std::function<void()> done) {
  jobs_.push_back({std::move(job), std::move(done)});
  if (jobs_.size() == 1) ResumeAfter(process_.world().Between(kUs, kMs));
}

bool BlockingWorker::Sleep(uint64_t delay_ns) {
  CHECK(Current() == this);
  if (stopping_) return false;
  ResumeAfter(delay_ns);
  simulator_turn_.release();
  job_turn_.acquire();
  return !stopping_;
}

void BlockingWorker::ResumeAfter(uint64_t delay_ns) {
  resume_ = process_.loop().After(delay_ns / kUs, [this] { Resume(); });
}

void BlockingWorker::RunThread() {
  job_turn_.release();
  simulator_turn_.acquire();
}

void BlockingWorker::Resume() {
  RunThread();
  if (in_job_) return;
  const std::function<void()> done = std::move(jobs_.front().done);
  jobs_.pop_front();
  if (!jobs_.empty()) ResumeAfter(kUs);
  done();
}

}  // namespace sixfold::sim
