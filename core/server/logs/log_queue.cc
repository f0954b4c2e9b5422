#include "core/server/logs/log_queue.h"

#include <utility>

namespace sixfold::server {
namespace {

constexpr size_t kMaxWaitingBytes = 16 << 20;

}  // namespace

LogQueue::LogQueue(Taker take) : take_(std::move(take)), thread_([this] { Loop(); }) {}

LogQueue::~LogQueue() {
  {
    std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_one();
  thread_.Join();
}

void LogQueue::Append(std::string_view entry) {
  {
    std::lock_guard lock(mutex_);
    if (waiting_.size() + entry.size() > kMaxWaitingBytes) {
      ++left_out_;
      return;
    }
    const bool asleep = waiting_.empty();
    waiting_ += entry;
    if (!asleep) return;
  }
  wake_.notify_one();
}

void LogQueue::Loop() {
  std::string entries;
  std::unique_lock lock(mutex_);
  while (true) {
    wake_.wait(lock, [this] { return stopping_ || !waiting_.empty(); });
    if (waiting_.empty()) return;
    entries.clear();
    entries.swap(waiting_);
    const uint64_t left_out = std::exchange(left_out_, 0);
    lock.unlock();
    take_(entries, left_out);
    lock.lock();
  }
}

}  // namespace sixfold::server
