#include "core/server/capacity/worker_limit.h"

#include "core/base/memory_account.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kTimeSliceNs = 2'000'000;

}  // namespace

void WorkerLimit::SetLimit(uint64_t workers) {
  MutexLock lock(mutex_);
  limit_.store(workers);
  Grant();
}

bool WorkerLimit::MustYield(const Permit& permit) const {
  if (limit_.load(std::memory_order_relaxed) == kUnlimited) return false;
  if (permit.generation != generation_.load(std::memory_order_relaxed)) return true;
  return contended_.load(std::memory_order_relaxed) &&
         clock_.MonotonicNanos() - permit.granted_ns >= kTimeSliceNs;
}

void WorkerLimit::Yield(Permit& permit, Queue queue) {
  const SharedWorkScope for_the_instance;  // The queues' memory belongs to no session.
  const uint64_t start_ns = clock_.MonotonicNanos();
  Waiter waiter;
  MutexLock lock(mutex_);
  ReleaseLocked(permit);
  queues_[static_cast<size_t>(queue)].push_back(&waiter);
  Grant();
  if (waiter.permit.generation == 0) {
    while (waiter.permit.generation == 0)
      if (!waiter.granted.WaitFor(mutex_, stall_us_)) RevokeIfStalled();
    waited_ns_.fetch_add(clock_.MonotonicNanos() - start_ns, std::memory_order_relaxed);
  }
  permit = waiter.permit;
}

void WorkerLimit::Release(Permit& permit) {
  if (permit.generation == 0) return;
  MutexLock lock(mutex_);
  ReleaseLocked(permit);
  Grant();
}

size_t WorkerLimit::waiting() const {
  MutexLock lock(mutex_);
  return queues_[0].size() + queues_[1].size();
}

void WorkerLimit::ReleaseLocked(Permit& permit) {
  if (permit.generation == generation_.load()) --holders_;
  permit = {};
}

void WorkerLimit::Grant() {
  const uint64_t limit = limit_.load() == kUnlimited ? UINT64_MAX : limit_.load();
  while (holders_ < limit && !(queues_[0].empty() && queues_[1].empty())) {
    const size_t queue = queues_[next_queue_].empty() ? 1 - next_queue_ : next_queue_;
    next_queue_ = 1 - queue;
    Waiter* const waiter = queues_[queue].front();
    queues_[queue].pop_front();
    ++holders_;
    last_grant_ns_ = clock_.MonotonicNanos();
    waiter->permit = {generation_.load(), last_grant_ns_};
    waiter->granted.NotifyOne();
  }
  contended_.store(holders_ > limit || !queues_[0].empty() || !queues_[1].empty());
}

void WorkerLimit::RevokeIfStalled() {
  if (clock_.MonotonicNanos() - last_grant_ns_ < static_cast<uint64_t>(stall_us_) * 1000) return;
  generation_.fetch_add(1);
  holders_ = 0;
  Grant();
}

}  // namespace sixfold::server
