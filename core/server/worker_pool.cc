#include "core/server/worker_pool.h"

#include <deque>
#include <thread>

#include "core/base/check.h"
#include "core/base/memory_account.h"
#include "core/base/mutex.h"
#include "core/base/os/crash_handler.h"
#include "core/base/runtime/event_loop.h"

namespace sixfold::server {
namespace {

constexpr int64_t kStallUs = 2'000;
constexpr int64_t kIdleStallCheckUs = 20'000;
constexpr int kIdleChecksBeforeSleep = 10;
constexpr int64_t kStallDetectorSleepUs = 1'000'000;
constexpr size_t kMaxThreads = 4096;
constexpr size_t kReplyBatchSize = 8;

bool Running(uint64_t ticket) { return (ticket & 1) != 0; }

}  // namespace

struct LoopSlot::Queue {
  // Only the loop's current driver uses these members.
  std::deque<Task*> ready;
  std::vector<Task*> completed;  // Tasks that have run and still need Finished().
};

LoopSlot::LoopSlot() : events_(std::make_unique<EventLoop>()), queue_(std::make_unique<Queue>()) {}
LoopSlot::~LoopSlot() = default;

struct WorkerPool::Shared {
  Mutex mutex;
  ConditionVariable orphaned;
  ConditionVariable stopping;
  std::deque<LoopSlot*> orphans ABSL_GUARDED_BY(mutex);
  std::deque<std::thread> threads ABSL_GUARDED_BY(mutex);
  size_t idle ABSL_GUARDED_BY(mutex) = 0;
  bool stop ABSL_GUARDED_BY(mutex) = false;
  std::atomic<bool> stop_flag{false};
  /// True if the stall detector sleeps or is about to, so that the next task must wake it.
  std::atomic<bool> detector_sleeps{false};
  std::thread stall_detector;
};

struct WorkerPool::Worker final : BlockingHook {
  explicit Worker(WorkerPool& p) : pool(p) {}

  void BeginBlocking() override {
    if (depth++ > 0) return;
    // The caller may hold a mutex in EndBlocking(), so only ReportLongWork() waits for a new
    // permit.
    pool.limit_.Release(permit);
    if (BlockingHook* const hook = task == nullptr ? nullptr : task->wait_hook())
      hook->BeginBlocking();
    if (pool.gauges_.busy != nullptr) pool.gauges_.busy->fetch_sub(1, std::memory_order_relaxed);
    if (slot == nullptr || !pool.TakeAway(*slot, ticket)) return;
    pool.FinishCompletedTasks(*slot);
    pool.AddOrphan(*slot);
  }
  void EndBlocking() override {
    if (--depth > 0) return;
    if (BlockingHook* const hook = task == nullptr ? nullptr : task->wait_hook())
      hook->EndBlocking();
    if (pool.gauges_.busy != nullptr) pool.gauges_.busy->fetch_add(1, std::memory_order_relaxed);
  }
  void ReportLongWork() override {
    if (depth > 0) return;
    SendPendingReplies();
    if (task != nullptr && pool.limit_.MustYield(permit))
      pool.limit_.Yield(permit, WorkerLimit::Queue::kContinuing);
  }
  void SendPendingReplies() {
    // Do this only once per task, because the stall detector takes a new ticket for progress.
    if (!std::exchange(replies_pending, false)) return;
    // Take the loop away briefly, so that no other thread can take it while the replies are sent.
    if (!pool.TakeAway(*slot, ticket)) return;
    pool.FinishCompletedTasks(*slot);
    ticket += 2;
    slot->ticket_.store(ticket, std::memory_order_release);
  }

  WorkerPool& pool;
  Task* task = nullptr;      // The task that this thread is running.
  LoopSlot* slot = nullptr;  // The loop of that task.
  uint64_t ticket = 0;
  bool replies_pending = false;  // True if earlier tasks still need Finished().
  int depth = 0;
  WorkerLimit::Permit permit;
};

WorkerPool::WorkerPool(size_t loops, WorkerGauges gauges)
    : gauges_(gauges), shared_(std::make_unique<Shared>()) {
  CHECK_GT(loops, 0u);
  for (size_t i = 0; i < loops; ++i) slots_.push_back(std::make_unique<LoopSlot>());
}

WorkerPool::~WorkerPool() { Stop(); }

void WorkerPool::Start() {
  for (auto& slot : slots_) AddOrphan(*slot);
  shared_->stall_detector = std::thread([this] { DetectStalls(); });
}

void WorkerPool::Stop() {
  {
    MutexLock lock(shared_->mutex);
    if (shared_->stop) return;
    shared_->stop = true;
    shared_->stop_flag.store(true);
  }
  shared_->orphaned.NotifyAll();
  shared_->stopping.NotifyAll();
  for (auto& slot : slots_) slot->events().Stop();
  for (;;) {
    std::thread thread;
    {
      MutexLock lock(shared_->mutex);
      if (shared_->threads.empty()) break;
      thread = std::move(shared_->threads.front());
      shared_->threads.pop_front();
    }
    thread.join();
  }
  if (shared_->stall_detector.joinable()) shared_->stall_detector.join();
}

LoopSlot& WorkerPool::LeastLoaded() {
  LoopSlot* best = slots_[0].get();
  const size_t count = std::min(slots_.size(), loops_in_use_.load());
  for (size_t i = 1; i < count; ++i) {
    if (slots_[i]->attached.load() < best->attached.load()) best = slots_[i].get();
  }
  return *best;
}

uint32_t WorkerPool::threads() const {
  MutexLock lock(shared_->mutex);
  return static_cast<uint32_t>(shared_->threads.size());
}

void WorkerPool::Ready(LoopSlot& slot, Task* task) {
  if (gauges_.busy != nullptr) gauges_.busy->fetch_add(1, std::memory_order_relaxed);
  slot.queue_->ready.push_back(task);
}

bool WorkerPool::TakeAway(LoopSlot& slot, uint64_t ticket) {
  if (!Running(ticket)) return false;
  return slot.ticket_.compare_exchange_strong(ticket, ticket + 1);
}

void WorkerPool::AddOrphan(LoopSlot& slot) {
  MutexLock lock(shared_->mutex);
  shared_->orphans.push_back(&slot);
  if (shared_->idle < shared_->orphans.size() && shared_->threads.size() < kMaxThreads &&
      !shared_->stop) {
    StartThread();
  }
  shared_->orphaned.NotifyOne();
}

void WorkerPool::StartThread() {
  shared_->mutex.AssertHeld();  // The caller is AddOrphan().
  shared_->threads.emplace_back([this] {
    const AlternateSignalStack signal_stack;
    Worker worker(*this);
    SetThreadBlockingHook(&worker);
    DriveLoops(worker);
    SetThreadBlockingHook(nullptr);
  });
}

void WorkerPool::DriveLoops(Worker& worker) {
  for (;;) {
    LoopSlot* slot = nullptr;
    {
      MutexLock lock(shared_->mutex);
      ++shared_->idle;
      while (!shared_->stop && shared_->orphans.empty()) shared_->orphaned.Wait(shared_->mutex);
      --shared_->idle;
      if (shared_->stop) return;
      slot = shared_->orphans.front();
      shared_->orphans.pop_front();
    }
    Drive(worker, *slot);
    limit_.Release(worker.permit);
  }
}

// Drives the loop until it is taken away or the pool stops.
void WorkerPool::Drive(Worker& worker, LoopSlot& slot) {
  auto& ready = slot.queue_->ready;
  FinishCompletedTasks(slot);  // The previous driver may have left completed tasks.
  while (!shared_->stop_flag.load(std::memory_order_relaxed)) {
    if (ready.empty()) slot.events().RunOnce();
    // Run only the tasks that are queued now, so that a task that requeues itself cannot starve the
    // event loop.
    for (size_t round = ready.size(); round > 0; --round) {
      if (limit_.MustYield(worker.permit)) {
        FinishCompletedTasks(slot);
        limit_.Yield(worker.permit, WorkerLimit::Queue::kStarting);
      }
      Task* task = ready.front();
      ready.pop_front();
      RunTask(worker, slot, task);
      if (worker.slot == nullptr) return;
      worker.slot = nullptr;
      if (slot.queue_->completed.size() >= kReplyBatchSize) FinishCompletedTasks(slot);
    }
    limit_.Release(worker.permit);
    FinishCompletedTasks(slot);
    if (!ready.empty()) slot.events().RunPending();
  }
}

void WorkerPool::RunTask(Worker& worker, LoopSlot& slot, Task* task) {
  const uint64_t ticket = slot.ticket_.load(std::memory_order_relaxed) + 1;
  DCHECK(Running(ticket));
  worker.slot = &slot;
  worker.ticket = ticket;
  worker.replies_pending = !slot.queue_->completed.empty();
  slot.ticket_.store(ticket, std::memory_order_release);
  if (shared_->detector_sleeps.load(std::memory_order_relaxed)) [[unlikely]] {
    MutexLock lock(shared_->mutex);
    shared_->detector_sleeps.store(false, std::memory_order_relaxed);
    shared_->stopping.NotifyAll();
  }
  worker.task = task;
  task->Run();
  worker.task = nullptr;
  DCHECK(worker.depth == 0);
  if (gauges_.busy != nullptr) gauges_.busy->fetch_sub(1, std::memory_order_relaxed);
  if (gauges_.progress != nullptr) gauges_.progress->fetch_add(1, std::memory_order_relaxed);
  if (TakeAway(slot, worker.ticket)) {
    slot.queue_->completed.push_back(task);
    return;
  }
  worker.slot = nullptr;
  slot.events().Post([task] { task->Finished(); });
}

// Calls Finished() on the completed tasks. Finished() may queue tasks but never runs one.
void WorkerPool::FinishCompletedTasks(LoopSlot& slot) {
  const SharedWorkScope for_other_sessions;  // This may run in the middle of a statement.
  auto& completed = slot.queue_->completed;
  for (Task* task : completed) task->Finished();
  completed.clear();
}

/// Runs the stall detector, which takes a loop away from a driver that is still running the same
/// task as at the previous check. It sleeps while no tasks run. It announces that one check in
/// advance, so that a task that misses the announcement is seen by that check.
void WorkerPool::DetectStalls() {
  bool active = false;
  int idle_checks = 0;
  MutexLock lock(shared_->mutex);
  while (!shared_->stop) {
    const bool announced = idle_checks >= kIdleChecksBeforeSleep;
    if (active || (announced && !shared_->detector_sleeps)) idle_checks = 0;
    const bool sleeps = idle_checks >= kIdleChecksBeforeSleep;
    if (!sleeps) shared_->detector_sleeps = ++idle_checks == kIdleChecksBeforeSleep;
    const int64_t idle_us = sleeps ? kStallDetectorSleepUs : kIdleStallCheckUs;
    shared_->stopping.WaitFor(shared_->mutex, active ? kStallUs : idle_us);
    lock.Unlock();
    active = false;
    for (auto& slot : slots_) {
      const uint64_t ticket = slot->ticket_.load(std::memory_order_acquire);
      if (ticket != slot->last_seen_ticket_) {
        active = true;
      } else if (Running(ticket) && TakeAway(*slot, ticket)) {
        AddOrphan(*slot);
      }
      slot->last_seen_ticket_ = ticket;
    }
    lock.Lock();
  }
}

}  // namespace sixfold::server
