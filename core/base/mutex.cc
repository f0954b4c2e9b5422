#include "core/base/mutex.h"

#include <pthread.h>

#include <algorithm>
#include <ctime>

namespace sixfold {

void ConditionVariable::Wait(Mutex& mutex) {
  std::unique_lock lock(mutex.mutex_, std::adopt_lock);
  condition_.wait(lock);
  lock.release();
}

// A libstdc++ that was configured for an old glibc implements wait_for() with the system clock. If
// that clock were set back by an hour, the wait would last an hour longer.
bool ConditionVariable::WaitFor(Mutex& mutex, int64_t timeout_us) {
  timespec deadline;
  ::clock_gettime(CLOCK_MONOTONIC, &deadline);
  timeout_us = std::max<int64_t>(timeout_us, 0);
  const int64_t nanoseconds = deadline.tv_nsec + timeout_us % 1'000'000 * 1000;
  deadline.tv_sec += timeout_us / 1'000'000 + nanoseconds / 1'000'000'000;
  deadline.tv_nsec = nanoseconds % 1'000'000'000;
  return ::pthread_cond_clockwait(condition_.native_handle(), mutex.mutex_.native_handle(),
                                  CLOCK_MONOTONIC, &deadline) == 0;
}

}  // namespace sixfold
