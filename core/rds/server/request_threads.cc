#include "core/rds/server/request_threads.h"

namespace sixfold::rds {

bool RequestThreads::TryRun(std::function<void()> job, std::function<void()> done) {
  if (idle_.empty()) {
    if (threads_.size() == max_threads_) return false;
    idle_.push_back(threads_.emplace_back(std::make_unique<WorkerThread>(loop_)).get());
  }
  WorkerThread* const thread = idle_.back();
  idle_.pop_back();
  thread->Run(std::move(job), [this, thread, done = std::move(done)] {
    idle_.push_back(thread);
    done();
  });
  return true;
}

}  // namespace sixfold::rds
