// DurableCallSender delivers the committed durable calls of lambda_async. It works only on the
// writer.
//
// A call is deleted from the outbox only after its function has accepted it, so it is delivered at
// least once. A crash or a failover before the deletion makes the next writer send it again, with
// the same ID. A call that fails is retried until it succeeds or an administrator discards it.
//
// One thread follows the CallSchedule, and each batch runs on a thread of its own. While no call is
// pending, the first thread sleeps until the outbox reports a commit. The class is thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <list>
#include <optional>
#include <string>

#include "core/base/mutex.h"
#include "core/base/runtime/background_thread.h"
#include "core/base/status.h"
#include "core/engine/txn/outbox/outbox.h"
#include "core/server/services/call_schedule.h"

namespace sixfold {
class Clock;
}

namespace sixfold::server {

class Instance;
class ServiceClients;

class DurableCallSender final : private txn::OutboxListener {
 public:
  /// Describes the pending calls. It is measured at most once per second, and is zero on a reader.
  struct Backlog {
    uint64_t calls = 0;
    uint64_t oldest_age_s = 0;
  };

  /// Starts the thread. The instance must have opened the volume, and must not be the writer yet.
  DurableCallSender(Clock& clock, Instance& instance, ServiceClients& clients);
  /// Cancels the requests in flight and waits for the threads.
  ~DurableCallSender() override;

  Backlog backlog();
  /// Returns false only if this instance has no call to send.
  bool has_pending_calls();
  /// Returns the last failure of the queue, unless a later attempt has succeeded.
  std::optional<CallSchedule::Failure> FailureOf(const std::string& queue);

 private:
  struct Batch {
    BackgroundThread thread;
    bool ended = false;  // Guarded by mutex_.
  };
  struct Measurement {
    uint64_t calls = 0;
    int64_t oldest_us = INT64_MAX;
    uint64_t next_ms = 0;  // The earliest time of the next measurement.
    bool outdated = false;
  };

  void QueueChanged(std::string_view queue, uint64_t sequence) override;
  void AnyQueueChanged() override;

  void Loop();
  /// Does the work that is due, and returns when to do that again, or CallSchedule::kNone.
  uint64_t RunRound() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Returns true while this instance is the writer and could delete the calls that it sends.
  bool CanSend() const;
  /// FindQueues() and MeasureBacklog() release the mutex while they read the outbox.
  void FindQueues() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void MeasureBacklog() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void RunBatch(const CallSchedule::Position& start, Batch* batch);
  CallSchedule::BatchResult SendBatch(const CallSchedule::Position& start);
  bool IsOutdated(const txn::OutboxMessage& call);
  Status Send(const txn::OutboxMessage& call);

  Clock& clock_;
  Instance& instance_;
  txn::Outbox& outbox_;
  ServiceClients& clients_;
  std::atomic<bool> stopping_{false};

  Mutex mutex_;
  ConditionVariable wake_;
  bool woken_ ABSL_GUARDED_BY(mutex_) = false;
  /// The number of AnyQueueChanged() calls that no completed FindQueues() has covered.
  uint64_t pending_searches_ ABSL_GUARDED_BY(mutex_) = 0;
  CallSchedule schedule_ ABSL_GUARDED_BY(mutex_);
  Measurement measurement_ ABSL_GUARDED_BY(mutex_);
  std::list<Batch> batches_;  // Used only by thread_.
  BackgroundThread thread_;
};

}  // namespace sixfold::server
