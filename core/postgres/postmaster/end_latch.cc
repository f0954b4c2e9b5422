#include "core/postgres/postmaster/end_latch.h"

namespace sixfold::postgres {

void EndLatch::End(const Status& reason) {
  MutexLock lock(mutex_);
  if (reason_) return;
  reason_ = reason;
  ended_.NotifyAll();
  on_end_();
}

std::optional<Status> EndLatch::reason() const {
  MutexLock lock(mutex_);
  return reason_;
}

bool EndLatch::Sleep(int64_t duration_us) const {
  MutexLock lock(mutex_);
  while (!reason_ && ended_.WaitFor(mutex_, duration_us)) continue;
  return !reason_;
}

Status EndLatch::Await(const std::function<bool()>& condition) const {
  constexpr int64_t kPollUs = 2'000;
  while (!condition()) {
    if (Sleep(kPollUs)) continue;
    const Status end = *reason();
    return end.ok() ? Aborted("PostgreSQL has shut down") : end;
  }
  return OkStatus();
}

}  // namespace sixfold::postgres
