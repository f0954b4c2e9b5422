// ReplyWaiter lets a session's thread wait for the replies to one request of the LockClient.
//
// Threads: one thread waits. The callback may run on any thread, even after the waiter is gone.
#pragma once

#include <memory>
#include <optional>

#include "core/base/mutex.h"
#include "core/engine/txn/multi_writer/pending_commits.h"

namespace sixfold::txn {

class ReplyWaiter {
 public:
  /// Returns the callback to pass with the request.
  ReplyCallback callback() const {
    return [shared = shared_](const Reply& reply) {
      {
        MutexLock lock(shared->mutex);
        // A final reply may overtake kWaiting if another thread closes the connection.
        if (!shared->reply || reply.code != ReplyCode::kWaiting) shared->reply = reply;
      }
      shared->arrived.NotifyOne();
    };
  }

  /// Returns the newest reply that has not been returned yet, or nullopt if there is none within
  /// about `timeout_us`.
  std::optional<Reply> Next(int64_t timeout_us) {
    MutexLock lock(shared_->mutex);
    if (!shared_->reply && timeout_us > 0) shared_->arrived.WaitFor(shared_->mutex, timeout_us);
    return std::exchange(shared_->reply, std::nullopt);
  }

 private:
  struct Shared {
    Mutex mutex;
    ConditionVariable arrived;
    std::optional<Reply> reply ABSL_GUARDED_BY(mutex);
  };

  const std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

}  // namespace sixfold::txn
