#include "core/base/runtime/worker_thread.h"

#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <deque>
#include <thread>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/os/crash_handler.h"
#include "core/base/os/stop_signals.h"

namespace sixfold {

namespace {

// A disk completes four concurrent syncs nearly as fast as one.
constexpr size_t kThreadsForParts = 4;

constexpr int kThisThread = 0, kWhoProcess = 1;  // Arguments of ioprio_set(2).

void SetDiskPriority(int priority) {
  (void)syscall(SYS_ioprio_set, kWhoProcess, kThisThread, priority);
}

/// Puts the calling thread in the idle I/O class. With an I/O scheduler that supports priorities
/// (mq-deadline, bfq), its requests then wait for all others, for up to ten seconds on a busy disk.
void SetIdleIoPriority() {
  constexpr int kClassShift = 13, kIdleClass = 3;
  SetDiskPriority(kIdleClass << kClassShift);
}

/// Lowers the calling thread's CPU priority so that it gets about a tenth of a contended CPU. It
/// must not be starved completely, because it may hold a lock that other threads wait for.
void LowerCpuPriority() {
  constexpr int kNice = 10;
  (void)::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), kNice);
}

}  // namespace

struct WorkerThread::Queue {
  struct Job {
    std::function<void()> run;
    std::function<void()> done;
  };

  Queue(TaskLoop& loop, Priority priority)
      : home(loop), thread([this, priority] {
          const AlternateSignalStack signal_stack;
          BlockStopSignals();
          if (priority != Priority::kNormal) SetIdleIoPriority();
          if (priority == Priority::kLowIoAndCpu) LowerCpuPriority();
          Loop();
        }) {}
  ~Queue() {
    {
      MutexLock lock(mutex);
      stop = true;
    }
    changed.NotifyAll();
    thread.join();
  }
  void Loop() {
    for (;;) {
      Job job;
      {
        MutexLock lock(mutex);
        while (!stop && jobs.empty()) changed.Wait(mutex);
        if (stop) return;
        job = std::move(jobs.front());
        jobs.pop_front();
      }
      job.run();
      home.Post(std::move(job.done));
    }
  }

  TaskLoop& home;
  Mutex mutex;
  ConditionVariable changed;
  std::deque<Job> jobs ABSL_GUARDED_BY(mutex);
  bool stop ABSL_GUARDED_BY(mutex) = false;
  std::thread thread;
};

WorkerThread::WorkerThread(TaskLoop& home, Priority priority)
    : queue_(std::make_unique<Queue>(home, priority)) {}

WorkerThread::~WorkerThread() = default;

void WorkerThread::Run(std::function<void()> job, std::function<void()> done) {
  {
    MutexLock lock(queue_->mutex);
    queue_->jobs.push_back({std::move(job), std::move(done)});
  }
  queue_->changed.NotifyAll();
}

/// The additional threads inherit the caller's priority.
void WorkerThread::RunParts(size_t count, const std::function<void(size_t)>& part) {
  std::atomic<size_t> next = 0;
  const auto work = [&] {
    for (size_t i = next++; i < count; i = next++) part(i);
  };
  std::vector<std::thread> others;
  for (size_t i = 1; i < std::min(count, kThreadsForParts); ++i) others.emplace_back(work);
  work();
  for (std::thread& other : others) other.join();
}

NormalIoPriorityScope::NormalIoPriorityScope(bool enabled)
    : previous_(enabled ? static_cast<int>(syscall(SYS_ioprio_get, kWhoProcess, kThisThread))
                        : -1) {
  constexpr int kDefaultPriority = 0;
  if (previous_ != -1) SetDiskPriority(kDefaultPriority);
}

NormalIoPriorityScope::~NormalIoPriorityScope() {
  if (previous_ != -1) SetDiskPriority(previous_);
}

}  // namespace sixfold
