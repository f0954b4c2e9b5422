#include "core/server/logs/log_queue.h"

#include <utility>

namespace sixfold::server {
namespace {

constexpr size_t kMaxWaitingBytes = 16 << 20;

}  // namespace

LogQueue::LogQueue(Taker take) : take_(std::move(take)), thread_([this] { Loop(); }) {}

LogQueue::~LogQueue() {
  {
    MutexLock lock(mutex_);
    stopping_ = true;
  }
  wake_.NotifyOne();
  thread_.Join();
}

void LogQueue::Append(std::string_view entry) {
  {
    MutexLock lock(mutex_);
    if (waiting_.size() + entry.size() > kMaxWaitingBytes) {
      ++left_out_;
      return;
    }
    const bool asleep = waiting_.empty();
    waiting_ += entry;
    if (!asleep) return;
  }
  wake_.NotifyOne();
}

void LogQueue::Loop() {
  std::string entries;
  MutexLock lock(mutex_);
  while (true) {
    while (!stopping_ && waiting_.empty()) wake_.Wait(mutex_);
    if (waiting_.empty()) return;
    entries.clear();
    entries.swap(waiting_);
    const uint64_t left_out = std::exchange(left_out_, 0);
    lock.Unlock();
    take_(entries, left_out);
    lock.Lock();
  }
}

}  // namespace sixfold::server
