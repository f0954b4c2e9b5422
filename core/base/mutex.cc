#include "core/base/mutex.h"

#include <chrono>

namespace sixfold {

void ConditionVariable::Wait(Mutex& mutex) {
  std::unique_lock lock(mutex.mutex_, std::adopt_lock);
  condition_.wait(lock);
  lock.release();
}

bool ConditionVariable::WaitFor(Mutex& mutex, int64_t timeout_us) {
  std::unique_lock lock(mutex.mutex_, std::adopt_lock);
  const std::cv_status status = condition_.wait_for(lock, std::chrono::microseconds(timeout_us));
  lock.release();
  return status == std::cv_status::no_timeout;
}

}  // namespace sixfold
