#include "core/server/backtrack/backtrack_thread.h"

#include <utility>

#include "core/engine/txn/backtrack/catalog_rewind_rules.h"

namespace sixfold::server {

BacktrackThread::BacktrackThread(const Clock& clock, storage::VolumeReader& reader,
                                 storage::VolumeWriter& writer,
                                 storage::DeferringWriter& transactions,
                                 storage::WindowOptions window)
    : rules_(std::make_unique<txn::CatalogRewindRules>()),
      driver_({clock, reader, writer, transactions, *rules_}, std::move(window)) {
  // This puts the start of a new window ahead of the first commit of a client. Maintenance may
  // wait for storage nodes, and must not delay a promotion.
  if (!storage::NeedsOnlyWindowMaintenance(reader)) driver_.Step();
  thread_ = BackgroundThread([this] { Run(); });
}

BacktrackThread::~BacktrackThread() {
  {
    MutexLock lock(mutex_);
    stopping_ = true;
    wake_.NotifyOne();
  }
  thread_.Join();
}

void BacktrackThread::Start(std::string id, int64_t target_us, Done done) {
  Post([this, id = std::move(id), target_us, done = std::move(done)] {
    driver_.Start(id, target_us, done);
  });
}

void BacktrackThread::Cancel(std::string id, Done done) {
  Post([this, id = std::move(id), done = std::move(done)] { driver_.Cancel(id, done); });
}

Status BacktrackThread::error() const {
  MutexLock lock(mutex_);
  return error_;
}

void BacktrackThread::Post(std::function<void()> request) {
  MutexLock lock(mutex_);
  requests_.push_back(std::move(request));
  wake_.NotifyOne();
}

void BacktrackThread::Run() {
  MutexLock lock(mutex_);
  while (!stopping_) {
    const std::vector<std::function<void()>> requests = std::exchange(requests_, {});
    lock.Unlock();
    for (const auto& request : requests) request();
    const uint64_t delay_us = driver_.Step();
    lock.Lock();
    error_ = driver_.error();
    if (!stopping_ && requests_.empty()) wake_.WaitFor(mutex_, static_cast<int64_t>(delay_us));
  }
}

}  // namespace sixfold::server
