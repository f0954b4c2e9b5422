// WriteQueue runs functions that write to one disk, in order and on a thread of its own, so that
// their callers survive a disk that hangs. BlockingCall serves writes that need no order.
//
// Invariants
// 1. No method waits once the oldest unfinished write is `timeout_ms` old. One hang therefore
// delays
//    a caller by at most that time, however many writes it makes.
// 2. A write that has begun cannot be stopped, and may outlive the queue. It must own everything
//    that it uses.
//
// The class is thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

namespace sixfold {

class WriteQueue {
 public:
  static constexpr size_t kMaxWrites = 10'000;

  explicit WriteQueue(uint64_t timeout_ms);
  /// Gives the remaining writes a few seconds, unless they have already had them.
  ~WriteQueue();
  WriteQueue(const WriteQueue&) = delete;

  /// Queues a write. Returns false, and drops it, if kMaxWrites are unfinished.
  bool Post(std::function<void()> write);

  /// Waits for the writes that are queued now. Returns false on a timeout.
  bool Flush();

  /// Queues a write and waits for it. Returns false on a timeout, and then drops the write unless
  /// it has begun.
  bool Run(std::function<void()> write);

  bool empty() const;
  /// Returns true while invariant 1 applies.
  bool overdue() const;

 private:
  struct Shared;

  const uint64_t timeout_ms_;
  const std::shared_ptr<Shared> shared_;
};

}  // namespace sixfold
