#include "core/server/capacity/parallel_threads.h"

#include <pthread.h>

#include <algorithm>
#include <system_error>
#include <thread>
#include <vector>

#include "core/base/memory_account.h"
#include "core/base/mutex.h"
#include "core/base/os/crash_handler.h"

namespace sixfold::server {

struct ParallelThreads::Shared {
  Mutex mutex;
  ConditionVariable changed;
  /// Holds the work for which a free thread exists but has not woken up yet.
  std::vector<std::function<void()>> starting ABSL_GUARDED_BY(mutex);
  std::vector<std::thread> threads ABSL_GUARDED_BY(mutex);
  bool stop ABSL_GUARDED_BY(mutex) = false;
};

ParallelThreads::ParallelThreads(const std::atomic<uint32_t>& statements, uint32_t cores)
    : statements_(statements), cores_(cores), shared_(std::make_unique<Shared>()) {}

ParallelThreads::~ParallelThreads() {
  MutexLock lock(shared_->mutex);
  shared_->stop = true;
  std::vector<std::thread> threads = std::move(shared_->threads);
  lock.Unlock();
  shared_->changed.NotifyAll();
  for (std::thread& thread : threads) thread.join();
}

int ParallelThreads::IdleCores() const {
  // The statements of scheduled events are not counted, but the caller is running one at least.
  const uint32_t statements = std::max(1u, statements_.load(std::memory_order_relaxed));
  return static_cast<int>(cores()) -
         static_cast<int>(statements + busy_.load(std::memory_order_relaxed));
}

bool ParallelThreads::TryStart(std::function<void()> work) {
  const SharedWorkScope for_the_instance;
  MutexLock lock(shared_->mutex);
  if (IdleCores() <= 0) return false;
  if (shared_->threads.size() == busy_.load()) {
    try {
      shared_->threads.emplace_back([this] { RunThread(); });
    } catch (const std::system_error&) {
      return false;  // The system has no more threads. The caller does the work itself.
    }
  }
  shared_->starting.push_back(std::move(work));
  ++busy_;
  lock.Unlock();
  shared_->changed.NotifyOne();
  return true;
}

void ParallelThreads::RunThread() {
  const AlternateSignalStack signal_stack;
  ::pthread_setname_np(::pthread_self(), "parallel-query");
  MutexLock lock(shared_->mutex);
  while (!shared_->stop || !shared_->starting.empty()) {
    if (shared_->starting.empty()) {
      shared_->changed.Wait(shared_->mutex);
      continue;
    }
    const std::function<void()> work = std::move(shared_->starting.back());
    shared_->starting.pop_back();
    lock.Unlock();
    work();
    lock.Lock();
    --busy_;
  }
}

}  // namespace sixfold::server
