// Provides the flag that ends a replication thread, and a sleep that the flag interrupts.
#pragma once

#include <atomic>
#include <cstdint>

#include "core/base/mutex.h"

namespace sixfold::server {

/// Thread-safe.
class StopSignal {
 public:
  void Raise() {
    MutexLock lock(mutex_);
    raised_ = true;
    wake_.NotifyAll();
  }
  bool raised() const { return raised_; }
  /// Sleeps for at most `timeout_ms`. Returns false if the signal has been raised.
  bool Sleep(uint64_t timeout_ms) {
    MutexLock lock(mutex_);
    if (!raised_) wake_.WaitFor(mutex_, static_cast<int64_t>(timeout_ms) * 1000);
    return !raised_;
  }

 private:
  Mutex mutex_;
  ConditionVariable wake_;
  std::atomic<bool> raised_{false};
};

}  // namespace sixfold::server
