#include "storage/node/checkpoint/job_scheduler.h"

namespace sixfold::storage {

void JobScheduler::Tick() {
  const bool jobs_first =
      waiting_since_ms_.has_value() && clock_.MonotonicMillis() >= *waiting_since_ms_ + kMaxWaitMs;
  if (jobs_first) TickJobs();
  TickCheckpointer();
  if (!jobs_first) TickJobs();
}

void JobScheduler::TickCheckpointer() {
  if (TakesThread(tick_checkpointer_) && !waiting_since_ms_.has_value())
    waiting_since_ms_ = clock_.MonotonicMillis();
}

void JobScheduler::TickJobs() {
  if (!is_busy_()) waiting_since_ms_.reset();
  const size_t first = next_job_;
  for (size_t i = 0; i < jobs_.size(); ++i) {
    const size_t job = (first + i) % jobs_.size();
    if (TakesThread(jobs_[job])) next_job_ = job + 1;
  }
}

bool JobScheduler::TakesThread(const TickFunction& tick) const {
  const bool was_busy = is_busy_();
  tick();
  return !was_busy && is_busy_();
}

}  // namespace sixfold::storage
