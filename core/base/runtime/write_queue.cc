#include "core/base/runtime/write_queue.h"

#include <deque>
#include <utility>

#include "core/base/clock.h"
#include "core/base/mutex.h"
#include "core/base/runtime/blocking_call.h"

namespace sixfold {
namespace {

constexpr uint64_t kFinalFlushMs = 5'000;
/// A wait counts these steps instead of reading the clock, which also advances while the process is
/// suspended.
constexpr uint64_t kFlushStepMs = 50;

}  // namespace

struct WriteQueue::Shared {
  struct Write {
    std::function<void()> function;  // It is null once it has begun or has been dropped.
    uint64_t queued_ms;
  };

  void Serve() {
    MutexLock lock(mutex);
    while (!closed || !writes.empty()) {
      if (writes.empty()) {
        queued.Wait(mutex);
        continue;
      }
      if (auto function = std::exchange(writes.front().function, nullptr)) {
        MutexUnlock unlock(mutex);
        std::exchange(function, nullptr)();  // Its destructor may block too.
      }
      writes.pop_front();
      ++finished_count;
      finished.NotifyAll();
    }
  }

  bool Add(std::function<void()>& write) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    if (writes.size() >= kMaxWrites) return false;
    writes.push_back({std::move(write), SystemClock().MonotonicMillis()});
    queued.NotifyOne();
    return true;
  }

  uint64_t AgeMs() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    return writes.empty() ? 0 : SystemClock().MonotonicMillis() - writes.front().queued_ms;
  }

  bool Flush(uint64_t timeout_ms) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    const uint64_t wanted_count = finished_count + writes.size();
    for (uint64_t waited_ms = AgeMs(); finished_count < wanted_count && waited_ms < timeout_ms;)
      if (!finished.WaitFor(mutex, kFlushStepMs * 1000)) waited_ms += kFlushStepMs;
    return finished_count >= wanted_count;
  }

  Mutex mutex;
  ConditionVariable queued;
  ConditionVariable finished;
  std::deque<Write> writes ABSL_GUARDED_BY(mutex);  // The first one may be running.
  uint64_t finished_count ABSL_GUARDED_BY(mutex) = 0;
  bool closed ABSL_GUARDED_BY(mutex) = false;
};

WriteQueue::WriteQueue(uint64_t timeout_ms)
    : timeout_ms_(timeout_ms), shared_(std::make_shared<Shared>()) {
  BlockingCall().Start([shared = shared_] {
    shared->Serve();
    return OkStatus();
  });
}

WriteQueue::~WriteQueue() {
  MutexLock lock(shared_->mutex);
  shared_->Flush(kFinalFlushMs);
  shared_->closed = true;
  shared_->queued.NotifyOne();
}

bool WriteQueue::Post(std::function<void()> write) {
  MutexLock lock(shared_->mutex);
  return shared_->Add(write);
}

bool WriteQueue::Flush() {
  MutexLock lock(shared_->mutex);
  return shared_->Flush(timeout_ms_);
}

bool WriteQueue::Run(std::function<void()> write) {
  MutexLock lock(shared_->mutex);
  if (shared_->AgeMs() >= timeout_ms_ || !shared_->Add(write)) return false;
  Shared::Write& added = shared_->writes.back();
  if (shared_->Flush(timeout_ms_)) return true;
  added.function = nullptr;
  return false;
}

bool WriteQueue::empty() const {
  MutexLock lock(shared_->mutex);
  return shared_->writes.empty();
}

bool WriteQueue::overdue() const {
  MutexLock lock(shared_->mutex);
  return shared_->AgeMs() >= timeout_ms_;
}

}  // namespace sixfold
