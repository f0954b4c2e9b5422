#include "core/server/logs/log_queue.h"

#include <utility>

namespace sixfold::server {
namespace {

constexpr size_t kMaxBufferedBytes = 16 << 20;

}  // namespace

LogQueue::LogQueue(Consumer consumer)
    : consumer_(std::move(consumer)), thread_([this] { Loop(); }) {}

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
    if (buffer_.size() + entry.size() > kMaxBufferedBytes) {
      ++dropped_;
      return;
    }
    const bool asleep = buffer_.empty();
    buffer_ += entry;
    if (!asleep) return;
  }
  wake_.NotifyOne();
}

void LogQueue::Loop() {
  std::string entries;
  MutexLock lock(mutex_);
  while (true) {
    while (!stopping_ && buffer_.empty()) wake_.Wait(mutex_);
    if (buffer_.empty()) return;
    entries.clear();
    entries.swap(buffer_);
    const uint64_t dropped = std::exchange(dropped_, 0);
    lock.Unlock();
    consumer_(entries, dropped);
    lock.Lock();
  }
}

}  // namespace sixfold::server
