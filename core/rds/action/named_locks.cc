#include "core/rds/action/named_locks.h"

#include "core/base/clock.h"
#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {

NamedLocks::Guard::Guard(NamedLocks& locks, std::string name)
    : locks_(locks), name_(std::move(name)) {
  constexpr uint64_t kTimeoutMs = 30'000;
  const SystemClock clock{};
  const uint64_t deadline_ms = clock.MonotonicMillis() + kTimeoutMs;
  const MutexLock lock(locks_.mutex_);
  while (!locks_.held_.insert(name_).second) {
    const uint64_t now_ms = clock.MonotonicMillis();
    if (now_ms >= deadline_ms)
      throw AwsError(kServiceUnavailable, "Another request is changing {}. Try again.", name_);
    locks_.released_.WaitFor(locks_.mutex_, static_cast<int64_t>(deadline_ms - now_ms) * 1000);
  }
}

NamedLocks::Guard::~Guard() {
  const MutexLock lock(locks_.mutex_);
  locks_.held_.erase(name_);
  locks_.released_.NotifyAll();
}

}  // namespace sixfold::rds
